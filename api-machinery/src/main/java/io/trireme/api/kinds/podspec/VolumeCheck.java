package io.trireme.api.kinds.podspec;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.ObjectMetaRules;
import io.trireme.api.kinds.PathCheck;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.kinds.storage.ClaimCheck;
import io.trireme.api.kinds.storage.IscsiCheck;
import io.trireme.api.kinds.storage.VolumeSourceCheck;
import io.trireme.api.names.Names;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The volumes of a pod's spec. */
final class VolumeCheck {
    private static final String PROJECTED = "projected";

    /** The order in which sources are looked at; the second found is the one too many. */
    private static final List<String> SOURCES =
            List.of(
                    "emptyDir",
                    "hostPath",
                    "gitRepo",
                    "gcePersistentDisk",
                    "awsElasticBlockStore",
                    "secret",
                    "nfs",
                    "iscsi",
                    "glusterfs",
                    "flocker",
                    "persistentVolumeClaim",
                    "rbd",
                    "cinder",
                    "cephfs",
                    "quobyte",
                    "downwardAPI",
                    "fc",
                    "flexVolume",
                    "configMap",
                    "azureFile",
                    "vsphereVolume",
                    "photonPersistentDisk",
                    "portworxVolume",
                    "azureDisk",
                    "storageos",
                    PROJECTED,
                    "scaleIO",
                    "csi",
                    "ephemeral",
                    "image");

    /** Fields that Kubernetes calls by other names where it says that there is one too many. */
    private static final Map<String, String> ONE_TOO_MANY =
            Map.of("cephfs", "cephFS", "downwardAPI", "downwarAPI");

    private final SpecifiedPod pod;
    private final Map<String, ObjectNode> usable = new HashMap<>();

    private VolumeCheck(SpecifiedPod pod) {
        this.pod = pod;
    }

    /** Answers with the volumes that are right, by name: containers find no others. */
    static Map<String, ObjectNode> check(SpecifiedPod pod, Problems problems) {
        var check = new VolumeCheck(pod);
        var volumes = Fields.objects(pod.spec(), "volumes");
        for (int i = 0; i < volumes.size(); i++) {
            check.volume(volumes.get(i), pod.field("volumes") + "[" + i + "]", problems);
        }
        return check.usable;
    }

    private void volume(ObjectNode volume, String field, Problems problems) {
        var own = new Problems();
        sources(volume, field, own);
        String name = Fields.text(volume, "name");
        if (name.isEmpty()) {
            own.required(field + ".name");
        } else {
            own.invalid(field + ".name", name, Names.dns1123Label(name));
        }
        if (usable.containsKey(name)) {
            own.duplicate(field + ".name", name);
        }
        if (own.isEmpty()) {
            usable.put(name, volume);
        }
        problems.addAll(own);
        String claim = Fields.text(volume, "persistentVolumeClaim", "claimName");
        if (!claim.isEmpty() && isMadeForPod(claim)) {
            problems.invalid(
                    field + ".persistentVolumeClaim.claimName",
                    claim,
                    "must not reference a PVC that gets created for an ephemeral volume");
        }
    }

    /** A claim that is made for an ephemeral volume has the names of the pod and the volume. */
    private String claimName(String volume) {
        return Fields.text(pod.metadata(), "name") + "-" + volume;
    }

    private boolean isMadeForPod(String claim) {
        return !pod.isTemplate()
                && Fields.objects(pod.spec(), "volumes").stream()
                        .filter(volume -> Fields.has(volume, "ephemeral"))
                        .anyMatch(volume -> claimName(Fields.text(volume, "name")).equals(claim));
    }

    private void sources(ObjectNode volume, String field, Problems problems) {
        int count = 0;
        for (var kind : SOURCES) {
            if (!Fields.has(volume, kind)) {
                continue;
            }
            count++;
            if (count > 1) {
                problems.forbidden(
                        field + "." + ONE_TOO_MANY.getOrDefault(kind, kind),
                        "may not specify more than 1 volume type");
            } else {
                source(kind, volume, field, problems);
            }
        }
        if (count == 0) {
            problems.required(field, "must specify a volume type");
        }
    }

    private void source(String kind, ObjectNode volume, String at, Problems problems) {
        var source = volume.path(kind);
        String field = at + "." + kind;
        switch (kind) {
            case "emptyDir" -> {
                if (Quantities.find(source.path("sizeLimit"))
                        .filter(limit -> limit.signum() < 0)
                        .isPresent()) {
                    problems.forbidden(
                            field + ".sizeLimit",
                            "SizeLimit field must be a valid resource quantity");
                }
            }
            case "gitRepo" -> {
                problems.requireValue(source, "repository", field);
                PathCheck.below(Fields.text(source, "directory"), field + ".directory", problems);
            }
            case "secret" -> VolumeFilesCheck.object(source, "secretName", field, problems);
            case "configMap" -> VolumeFilesCheck.object(source, "name", field, problems);
            case "downwardAPI" -> {
                VolumeFilesCheck.mode(source, "defaultMode", field, problems);
                Fields.objects(source, "items")
                        .forEach(item -> VolumeFilesCheck.downward(item, field, problems));
            }
            case PROJECTED -> new ProjectedCheck(field, !hadDistantToken(), problems).check(source);
            case "persistentVolumeClaim" -> problems.requireValue(source, "claimName", field);
            case "csi" -> csi(source, field, problems);
            case "ephemeral" -> ephemeral(volume, at, problems);
            case "image" -> image(source, field, problems);
            case "iscsi" -> {
                VolumeSourceCheck.check(kind, source, field, false, problems);
                String name = Fields.text(volume, "name");
                IscsiCheck.length(source, name, at + ".name", name, problems);
            }
            default -> VolumeSourceCheck.check(kind, source, field, false, problems);
        }
    }

    /** Whether a token was put outside of its volume when that was still let through. */
    private boolean hadDistantToken() {
        return Fields.objects(pod.before(), "volumes").stream()
                .flatMap(volume -> Fields.objects(volume, PROJECTED, "sources").stream())
                .map(source -> Fields.text(source, "serviceAccountToken", "path"))
                .anyMatch(path -> {
                    var faults = new Problems();
                    PathCheck.unreserved(path, "", faults);
                    return !faults.isEmpty();
                });
    }

    private static void csi(JsonNode source, String field, Problems problems) {
        VolumeSourceCheck.driverName(Fields.text(source, "driver"), field + ".driver", problems);
        if (Fields.has(source, "nodePublishSecretRef")) {
            String name = Fields.text(source, "nodePublishSecretRef", "name");
            if (name.isEmpty()) {
                problems.required(field + ".nodePublishSecretRef.name");
            } else {
                problems.invalid(field + ".name", name, Names.dns1123Subdomain(name));
            }
        }
    }

    private void ephemeral(ObjectNode volume, String at, Problems problems) {
        String field = at + ".ephemeral.volumeClaimTemplate";
        var template = Fields.at(volume, "ephemeral", "volumeClaimTemplate");
        if (!template.isObject()) {
            problems.required(field);
            return;
        }
        ObjectMetaRules.checkTemplate(template.path("metadata"), field + ".metadata", problems);
        ClaimCheck.spec(template.path("spec"), field + ".spec", problems);
        String name = Fields.text(volume, "name");
        if (!pod.isTemplate() && !name.isEmpty()) {
            String claim = claimName(name);
            for (var fault : Names.dns1123Subdomain(claim)) {
                problems.invalid(at + ".name", name, "PVC name \"" + claim + "\": " + fault);
            }
        }
    }

    /** A template may leave the reference to whatever creates its pods. */
    private void image(JsonNode source, String field, Problems problems) {
        boolean wasUnnamed =
                Fields.objects(pod.before(), "volumes").stream()
                        .filter(volume -> Fields.has(volume, "image"))
                        .anyMatch(volume -> Fields.empty(volume, "image", "reference"));
        if (!pod.isTemplate() && !wasUnnamed) {
            problems.requireValue(source, "reference", field);
        }
        ContainerCheck.pullPolicy(
                Fields.text(source, "pullPolicy"), field + ".pullPolicy", problems);
    }
}
