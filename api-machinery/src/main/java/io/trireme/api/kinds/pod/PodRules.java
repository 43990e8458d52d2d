package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.podspec.LabelKeys;
import io.trireme.api.kinds.podspec.PodLevelResources;
import io.trireme.api.kinds.podspec.PodSpecCheck;
import io.trireme.api.kinds.podspec.SpecifiedPod;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** Pods: their defaults and what their strategy does. */
public final class PodRules {
    private static final String OBSERVED = "observedGeneration";

    private PodRules() {}

    public static KindRules rules() {
        return new KindRulesBuilder()
                .emptyFields(PodRules::emptyFields)
                .defaults(PodRules::applyDefaults)
                .status(KindRulesBuilder.StatusMetadata.OWNERS_KEPT)
                .generation("spec")
                .onCreate(PodRules::prepareForCreate)
                .onStatusUpdate(PodRules::keepWhatIsNotSaid)
                .check(PodAnnotationCheck::checkPod)
                .check(PodSpecCheck::checkPod)
                .checkCreate(PodRules::checkCreate)
                .checkUpdate(PodAnnotationCheck::checkChange)
                .checkUpdate(PodUpdateCheck::check)
                .checkStatusUpdate(PodAnnotationCheck::checkChange)
                .checkStatusUpdate(PodStatusCheck::check)
                .warnings(PodWarnings::ofPod)
                .statusWarnings(PodWarnings::ofStatus)
                .gracefulDelete()
                .subresource("ephemeralcontainers", PodParts.ephemeralContainers())
                .subresource("resize", PodParts.resize())
                .build();
    }

    private static void emptyFields(ObjectNode pod) {
        Fields.child(pod, "spec");
        for (var condition : Fields.objects(Fields.child(pod, "status"), "conditions")) {
            Fields.nullIfAbsent(condition, "lastProbeTime");
            Fields.nullIfAbsent(condition, "lastTransitionTime");
        }
    }

    private static void applyDefaults(ObjectNode pod) {
        var spec = Fields.child(pod, "spec");
        PodSpecDefaults.applyToPod(spec);
        Fields.putIfAbsent(spec, "enableServiceLinks", true);
        if (Fields.number(spec, "terminationGracePeriodSeconds") < 0) {
            spec.put("terminationGracePeriodSeconds", 1);
        }
        for (var list : List.of("initContainers", "containers")) {
            Fields.objects(spec, list).forEach(one -> requestsFromLimits(one.path("resources")));
        }
        PodLevelResources.applyDefaults(spec);
        podAddresses(Fields.child(pod, "status"));
        DisabledPodFields.dropFromStatus(Fields.child(pod, "status"));
        dropEmptyNames(spec);
    }

    /** A reference to a secret without a name is an empty object, as Go writes it. */
    private static void dropEmptyNames(ObjectNode spec) {
        for (var secret : Fields.objects(spec, "imagePullSecrets")) {
            if (Fields.empty(secret, "name")) {
                secret.remove("name");
            }
        }
    }

    /** The single address is the first of the list; where they differ, it wins. */
    private static void podAddresses(ObjectNode status) {
        String address = Fields.text(status, "podIP");
        var all = Fields.objects(status, "podIPs");
        if (!address.isEmpty()
                && (all.isEmpty() || !Fields.text(all.getFirst(), "ip").equals(address))) {
            status.putArray("podIPs").addObject().put("ip", address);
        } else if (address.isEmpty() && !all.isEmpty()) {
            status.put("podIP", Fields.text(all.getFirst(), "ip"));
        }
    }

    /** What is limited and not requested is requested as limited. */
    private static void requestsFromLimits(JsonNode node) {
        if (node instanceof ObjectNode resources
                && resources.get("limits") instanceof ObjectNode limits
                && !limits.isEmpty()) {
            var requests = Fields.child(resources, "requests");
            limits.forEachEntry((name, amount) -> {
                if (!requests.has(name)) {
                    requests.set(name, amount.deepCopy());
                }
            });
        }
    }

    private static void prepareForCreate(ObjectNode pod) {
        LabelKeys.merge(pod);
        AppArmorAnnotations.toFields(pod);
        var status = pod.putObject("status");
        status.put("phase", "Pending");
        if (!Fields.empty(pod, "spec", "schedulingGates")) {
            var condition = status.putArray("conditions").addObject();
            condition.put("type", "PodScheduled").put("status", "False").putNull("lastProbeTime");
            condition.set("lastTransitionTime", Fields.at(pod, "metadata", "creationTimestamp"));
            condition
                    .put("reason", "SchedulingGated")
                    .put("message", "Scheduling is blocked due to non-empty scheduling gates");
        }
        status.put("qosClass", QosClass.of(pod.path("spec")));
    }

    /** The class of service, and which generation was seen: older kubelets do not send them. */
    private static void keepWhatIsNotSaid(ObjectNode pod, ObjectNode before) {
        var status = Fields.child(pod, "status");
        var old = before.path("status");
        for (var field : List.of("qosClass", OBSERVED)) {
            copyIfAbsent(old, status, field);
        }
        var conditions = Fields.objects(old, "conditions");
        for (var condition : Fields.objects(status, "conditions")) {
            String type = Fields.text(condition, "type");
            conditions.stream()
                    .filter(one -> Fields.text(one, "type").equals(type))
                    .findFirst()
                    .ifPresent(one -> copyIfAbsent(one, condition, OBSERVED));
        }
    }

    private static void copyIfAbsent(JsonNode from, ObjectNode to, String field) {
        if (Fields.empty(to, field) && Fields.has(from, field)) {
            to.set(field, from.get(field));
        }
    }

    private static void checkCreate(ObjectNode pod, Problems problems) {
        if (!Fields.empty(pod, "spec", "ephemeralContainers")) {
            problems.forbidden("spec.ephemeralContainers", "cannot be set on create");
        }
        if (!Fields.empty(pod, "spec", "nodeName")
                && !Fields.empty(pod, "spec", "schedulingGates")) {
            problems.forbidden(
                    "spec.nodeName", "cannot be set until all schedulingGates have been cleared");
        }
        var annotations = Fields.at(pod, "metadata", "annotations");
        var specified = SpecifiedPod.ofPod(pod, problems);
        ProfileAnnotations.checkSeccomp(specified, annotations, problems);
        ProfileAnnotations.checkAppArmor(specified, annotations, problems);
    }
}
