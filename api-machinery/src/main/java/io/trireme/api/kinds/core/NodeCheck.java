package io.trireme.api.kinds.core;

import io.trireme.api.codec.protobuf.InternalForm;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.names.IpRange;
import io.trireme.api.names.Names;
import io.trireme.api.text.GoText;

import tools.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/** Nodes. */
final class NodeCheck {
    private static final String TAINT_DEFINITION = "io.k8s.api.core.v1.Taint";
    private static final String ADDRESS_DEFINITION = "io.k8s.api.core.v1.NodeAddress";
    private static final Pattern FEATURE =
            Pattern.compile("[A-Z][a-zA-Z0-9]*(/[a-zA-Z][a-zA-Z0-9]*)*");
    private static final String RANGES = "podCIDRs";

    private NodeCheck() {}

    static void check(ObjectNode node, Problems problems) {
        taints(node, problems);
        amounts(node, problems);
        var swap = Fields.at(node, "status", "nodeInfo", "swap", "capacity");
        if (swap.isNumber() && swap.longValue() <= 0) {
            problems.invalid(
                    "metadata.nodeSwapStatus.capacity",
                    swap.longValue(),
                    "must be greater than zero");
        }
        features(Fields.strings(node, "status", "declaredFeatures"), problems);
        ranges(node, problems);
    }

    /** Kubernetes looks for them under metadata. */
    private static void taints(ObjectNode node, Problems problems) {
        var taints = Fields.objects(node, "spec", "taints");
        var seen = new HashSet<String>();
        for (int i = 0; i < taints.size(); i++) {
            String field = "metadata.taints[" + i + "]";
            String key = Fields.text(taints.get(i), "key");
            String value = Fields.text(taints.get(i), "value");
            String effect = Fields.text(taints.get(i), "effect");
            problems.invalid(field + ".key", key, Names.qualifiedName(key));
            var faults = Names.labelValue(value);
            if (!faults.isEmpty()) {
                problems.invalid(field + ".value", value, String.join(";", faults));
            }
            if (effect.isEmpty()) {
                problems.required(field + ".effect");
            } else {
                problems.oneOf(
                        field + ".effect", effect, "NoSchedule", "PreferNoSchedule", "NoExecute");
            }
            if (!seen.add(key + ":" + effect)) {
                problems.duplicatePrinted(
                        field,
                        InternalForm.of(TAINT_DEFINITION, taints.get(i))
                                + ": taints must be unique by key and effect pair");
            }
        }
    }

    private static void amounts(ObjectNode node, Problems problems) {
        for (var list : List.of("capacity", "allocatable")) {
            for (var entry : Fields.at(node, "status", list).properties()) {
                QuotaCheck.amount(
                        entry.getKey(),
                        entry.getValue(),
                        "status." + list + "." + entry.getKey(),
                        problems);
            }
        }
    }

    /** What a kubelet can do (KEP-5328): names in order, each once. */
    private static void features(List<String> features, Problems problems) {
        String last = "";
        for (int i = 0; i < features.size(); i++) {
            String field = "status.declaredFeatures[" + i + "]";
            String feature = features.get(i);
            String subject = "invalid feature name " + GoText.quoted(feature) + ": must ";
            if (feature.length() > Names.SUBDOMAIN_LENGTH_MAX) {
                problems.invalid(
                        field,
                        feature,
                        subject + "be no more than " + Names.SUBDOMAIN_LENGTH_MAX + " characters");
            } else if (!FEATURE.matcher(feature).matches()) {
                problems.invalid(
                        field,
                        feature,
                        subject
                                + "start with an UpperCamelCase segment, with subsequent segments"
                                + " separated by '/' (e.g., MyFeature or MyFeature/mySubFeature),"
                                + " and contain only alphanumeric characters and slashes");
            }
            if (i > 0 && feature.equals(last)) {
                problems.duplicate(field, feature);
            } else if (feature.compareTo(last) < 0) {
                problems.invalid(field, feature, "list must be sorted alphabetically");
            }
            last = feature;
        }
    }

    private static List<String> podRanges(ObjectNode node) {
        return Fields.strings(node, "spec", RANGES);
    }

    /** At most one of each family. */
    private static void ranges(ObjectNode node, Problems problems) {
        var ranges = podRanges(node);
        for (int i = 0; i < ranges.size(); i++) {
            problems.invalid(
                    "spec." + RANGES + "[" + i + "]", ranges.get(i), IpRange.faults(ranges.get(i)));
        }
        long families = ranges.stream().map(range -> range.indexOf(':') < 0).distinct().count();
        if (ranges.size() > families) {
            problems.invalid(
                    "spec." + RANGES,
                    Fields.at(node, "spec", RANGES),
                    "may specify no more than one CIDR for each IP family");
        }
    }

    /** Runs for the status too. What {@link #check} finds is found again, as in Kubernetes. */
    static void update(ObjectNode node, ObjectNode before, Problems problems) {
        amounts(node, problems);
        features(Fields.strings(node, "status", "declaredFeatures"), problems);
        var addresses = Fields.objects(node, "status", "addresses");
        var seen = new HashSet<ObjectNode>();
        for (int i = 0; i < addresses.size(); i++) {
            if (!seen.add(addresses.get(i))) {
                problems.duplicatePrinted(
                        "status.addresses[" + i + "]",
                        InternalForm.of(ADDRESS_DEFINITION, addresses.get(i)).toString());
            }
        }
        if (!podRanges(before).isEmpty() && !podRanges(before).equals(podRanges(node))) {
            problems.forbidden(
                    "spec." + RANGES,
                    "node updates may not change podCIDR except from \"\" to valid");
        }
        String provider = Fields.text(before, "spec", "providerID");
        if (!provider.isEmpty() && !provider.equals(Fields.text(node, "spec", "providerID"))) {
            problems.forbidden(
                    "spec.providerID",
                    "node updates may not change providerID except from \"\" to valid");
        }
        if (!Fields.same(
                Fields.at(node, "spec", "externalID"), Fields.at(before, "spec", "externalID"))) {
            problems.forbidden("spec.externalID", "may not be updated");
        }
        taints(node, problems);
    }
}
