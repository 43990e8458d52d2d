package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.registry.object.ObjectMeta;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The Secrets that a pod references, and the limits that ServiceAccount admission puts on them. */
final class PodSecretReferences {
    private static final String ENFORCE = "kubernetes.io/enforce-mountable-secrets";

    /** The values that Go parses as true. */
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

    private static final List<String> VOLUME_POINTERS =
            List.of(
                    "/secret/secretName",
                    "/azureFile/secretName",
                    "/cephfs/secretRef/name",
                    "/cinder/secretRef/name",
                    "/csi/nodePublishSecretRef/name",
                    "/flexVolume/secretRef/name",
                    "/iscsi/secretRef/name",
                    "/rbd/secretRef/name",
                    "/scaleIO/secretRef/name",
                    "/storageos/secretRef/name");

    /**
     * @param subject the reference as a message names it
     */
    private record Reference(String subject, String secret) {}

    private PodSecretReferences() {}

    /** Whether a pod's spec references a Secret in any way. */
    static boolean any(JsonNode spec) {
        var names = new ArrayList<>(names(spec, "imagePullSecrets"));
        environment(spec, "initContainers", "").forEach(one -> names.add(one.secret()));
        environment(spec, "containers", "").forEach(one -> names.add(one.secret()));
        for (var volume : spec.path("volumes")) {
            VOLUME_POINTERS.forEach(pointer -> names.add(volume.at(pointer).asString("")));
            for (var source : Fields.objects(volume, "projected", "sources")) {
                names.add(Fields.text(source, "secret", "name"));
            }
        }
        return names.stream().anyMatch(name -> !name.isEmpty());
    }

    /** The first reference of a new pod that its account does not allow. */
    static Optional<String> findViolation(JsonNode spec, ObjectNode account) {
        if (!enforces(account)) {
            return Optional.empty();
        }
        var references = new ArrayList<Reference>();
        for (var volume : spec.path("volumes")) {
            if (Fields.has(volume, "secret")) {
                references.add(
                        new Reference("volume with", Fields.text(volume, "secret", "secretName")));
            }
        }
        references.addAll(environment(spec, "initContainers", "init container"));
        references.addAll(environment(spec, "containers", "container"));
        return findUnlisted(references, account).or(() -> findUnlistedPullSecret(spec, account));
    }

    /** The first reference of an ephemeral container that the pod's account does not allow. */
    static Optional<String> findEphemeralViolation(JsonNode spec, ObjectNode account) {
        return enforces(account)
                ? findUnlisted(
                        environment(spec, "ephemeralContainers", "ephemeral container"), account)
                : Optional.empty();
    }

    private static boolean enforces(ObjectNode account) {
        return TRUE.contains(Fields.text(account, "metadata", "annotations", ENFORCE));
    }

    private static List<Reference> environment(JsonNode spec, String list, String label) {
        var references = new ArrayList<Reference>();
        for (var container : spec.path(list)) {
            String subject = label + " " + Fields.text(container, "name") + " with ";
            for (var variable : container.path("env")) {
                var reference = Fields.at(variable, "valueFrom", "secretKeyRef");
                if (reference.isObject()) {
                    references.add(
                            new Reference(
                                    subject
                                            + "envVar "
                                            + Fields.text(variable, "name")
                                            + " referencing",
                                    Fields.text(reference, "name")));
                }
            }
            for (var source : container.path("envFrom")) {
                if (Fields.has(source, "secretRef")) {
                    references.add(
                            new Reference(
                                    subject + "envFrom referencing",
                                    Fields.text(source, "secretRef", "name")));
                }
            }
        }
        return references;
    }

    private static Optional<String> findUnlisted(List<Reference> references, ObjectNode account) {
        var listed = Set.copyOf(names(account, "secrets"));
        return references.stream()
                .filter(one -> !listed.contains(one.secret()))
                .findFirst()
                .map(one ->
                        one.subject()
                                + " secret.secretName="
                                + notAllowed(one.secret(), account, "secret"));
    }

    private static Optional<String> findUnlistedPullSecret(JsonNode spec, ObjectNode account) {
        var listed = Set.copyOf(names(account, "imagePullSecrets"));
        var used = names(spec, "imagePullSecrets");
        return used.stream()
                .filter(name -> !listed.contains(name))
                .findFirst()
                .map(name ->
                        "imagePullSecrets["
                                + used.indexOf(name)
                                + "].name="
                                + notAllowed(name, account, "imagePullSecret"));
    }

    private static String notAllowed(String secret, ObjectNode account, String type) {
        return "\"%s\" is not allowed because service account %s does not reference that %s"
                .formatted(secret, ObjectMeta.name(account), type);
    }

    private static List<String> names(JsonNode parent, String list) {
        return Fields.objects(parent, list).stream().map(one -> Fields.text(one, "name")).toList();
    }
}
