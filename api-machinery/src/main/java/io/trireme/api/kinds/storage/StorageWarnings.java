package io.trireme.api.kinds.storage;

import io.trireme.api.kinds.DeprecatedNodeLabels;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Warnings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Warnings for volumes, claims and the kinds of storage.k8s.io. */
public final class StorageWarnings {
    private static final String USE_CLASS_NAME =
            "deprecated since v1.8; use \"storageClassName\" attribute instead";

    private static final Map<String, String> DEPRECATED_SOURCES =
            Map.of(
                    "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+",
                    "gitRepo", "deprecated in v1.11, and disabled by default in v1.33+",
                    "scaleIO", "deprecated in v1.16, non-functional in v1.22+",
                    "flocker", "deprecated in v1.22, non-functional in v1.25+",
                    "storageos", "deprecated in v1.22, non-functional in v1.25+",
                    "quobyte", "deprecated in v1.22, non-functional in v1.25+",
                    "glusterfs", "deprecated in v1.25, non-functional in v1.26+",
                    "cephfs", "deprecated in v1.28, non-functional in v1.31+",
                    "rbd", "deprecated in v1.28, non-functional in v1.31+");

    private StorageWarnings() {}

    /** Warns of the source of a pod's volume. */
    public static void podVolume(JsonNode volume, String field, Warnings warnings) {
        volume.propertyNames().forEach(source -> source(source, field, warnings));
        Warnings.each(
                volume,
                field,
                "ephemeral.volumeClaimTemplate.spec",
                (spec, at) -> claimSpec(spec, at, warnings));
    }

    private static void source(String name, String field, Warnings warnings) {
        if (DEPRECATED_SOURCES.containsKey(name)) {
            warnings.add(
                    field + "." + (name.equals("storageos") ? "storageOS" : name),
                    DEPRECATED_SOURCES.get(name));
        }
    }

    public static void claimSpec(JsonNode spec, String field, Warnings warnings) {
        for (String list : List.of("requests", "limits")) {
            warnings.wholeBytes(
                    Fields.at(spec, "resources", list), field + ".resources." + list, "storage");
        }
    }

    static void claim(ObjectNode claim, Warnings warnings) {
        warnings.annotation(claim, "", ClaimCheck.CLASS_ANNOTATION, USE_CLASS_NAME);
        claimSpec(claim.path("spec"), "spec", warnings);
    }

    static void volume(ObjectNode volume, Warnings warnings) {
        warnings.annotation(volume, "", ClaimCheck.CLASS_ANNOTATION, USE_CLASS_NAME);
        warnings.annotation(
                volume,
                "",
                "volume.beta.kubernetes.io/mount-options",
                "deprecated since v1.31; use \"mountOptions\" attribute instead");
        if (Fields.text(volume, "spec", "persistentVolumeReclaimPolicy").equals("Recycle")) {
            warnings.add(
                    "spec.persistentVolumeReclaimPolicy",
                    "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to"
                            + " use dynamic provisioning.");
        }
        Warnings.each(
                volume,
                "",
                "spec.nodeAffinity.required.nodeSelectorTerms[]",
                (term, at) -> DeprecatedNodeLabels.expressions(term, at, warnings));
        for (String name : volume.path("spec").propertyNames()) {
            // Kubernetes warns of these two in pods only.
            if (!name.equals("flocker") && !name.equals("quobyte")) {
                source(name, "spec", warnings);
            }
        }
    }

    static void storageClass(ObjectNode storageClass, Warnings warnings) {
        Warnings.each(
                storageClass,
                "",
                "allowedTopologies[].matchLabelExpressions[].key",
                (key, at) ->
                        DeprecatedNodeLabels.findMessage(key.stringValue(""))
                                .ifPresent(message -> warnings.add(at, message)));
    }

    static void capacity(ObjectNode capacity, Warnings warnings) {
        DeprecatedNodeLabels.expressions(capacity.path("nodeTopology"), "nodeTopology", warnings);
        for (String label : Fields.at(capacity, "nodeTopology", "matchLabels").propertyNames()) {
            DeprecatedNodeLabels.findMessage(label)
                    .ifPresent(
                            message -> warnings.add("nodeTopology.matchLabels." + label, message));
        }
    }

    static void driver(ObjectNode driver, Optional<ObjectNode> before, Warnings warnings) {
        JsonNode requests = Fields.at(driver, "spec", "tokenRequests");
        boolean unchanged =
                before.filter(old -> Fields.same(requests, Fields.at(old, "spec", "tokenRequests")))
                        .isPresent();
        if (!requests.isEmpty()
                && !unchanged
                && !Fields.has(driver, "spec", "serviceAccountTokenInSecrets")) {
            warnings.add(
                    "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to"
                            + " true to prevent possible logging of tokens in volume attributes");
        }
    }
}
