package io.trireme.apiserver.authorization;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The edges of the Node authorizer's graph: the objects that a pod or a volume refers to. Pure. */
public final class References {
    public static final GroupResource SECRETS = new GroupResource("", "secrets");
    public static final GroupResource CONFIG_MAPS = new GroupResource("", "configmaps");
    public static final GroupResource ACCOUNTS = new GroupResource("", "serviceaccounts");
    public static final GroupResource CLAIMS = new GroupResource("", "persistentvolumeclaims");
    public static final GroupResource VOLUMES = new GroupResource("", "persistentvolumes");
    public static final GroupResource RESOURCE_CLAIMS =
            new GroupResource("resource.k8s.io", "resourceclaims");

    public static final String MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

    private static final List<String> SOURCES_WITH_SECRET_REF =
            List.of("cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos");

    /** The other secrets of a CSI volume are for the driver's controller. */
    private static final List<String> CSI_NODE_SECRETS =
            List.of("nodePublishSecretRef", "nodeStageSecretRef", "nodeExpandSecretRef");

    /** An object that is referred to; it need not exist. */
    public record Reference(GroupResource resource, String namespace, String name) {}

    private final Set<Reference> found = new HashSet<>();
    private final String namespace;

    private References(String namespace) {
        this.namespace = namespace;
    }

    public static boolean isMirror(JsonNode pod) {
        return Fields.at(pod, "metadata", "annotations").has(MIRROR_ANNOTATION);
    }

    /** The objects that a node needs to run a pod. */
    public static Set<Reference> ofPod(JsonNode pod) {
        var all = new References(Fields.text(pod, "metadata", "namespace"));
        var spec = pod.path("spec");
        all.add(ACCOUNTS, spec, "serviceAccountName");
        spec.path("imagePullSecrets").forEach(secret -> all.add(SECRETS, secret, "name"));
        Stream.of("initContainers", "containers", "ephemeralContainers")
                .forEach(list -> spec.path(list).forEach(all::addContainer));
        for (var volume : spec.path("volumes")) {
            all.addVolume(volume);
            all.add(CLAIMS, all.namespace, claimName(pod, volume));
        }
        spec.path("resourceClaims").forEach(claim -> all.addResourceClaim(pod, claim));
        all.add(RESOURCE_CLAIMS, pod, "status", "extendedResourceClaimStatus", "resourceClaimName");
        return Set.copyOf(all.found);
    }

    /** The name of the claim behind a pod's volume; empty if it has none. */
    public static String claimName(JsonNode pod, JsonNode volume) {
        return volume.hasNonNull("ephemeral")
                ? Fields.text(pod, "metadata", "name") + "-" + Fields.text(volume, "name")
                : Fields.text(volume, "persistentVolumeClaim", "claimName");
    }

    /** The volume that a claim is bound to. */
    public static Set<Reference> ofClaim(JsonNode claim) {
        var all = new References("");
        all.add(VOLUMES, claim, "spec", "volumeName");
        return Set.copyOf(all.found);
    }

    /** The claim of a PersistentVolume and the Secrets needed to mount it; none if unbound. */
    public static Set<Reference> ofVolume(JsonNode volume) {
        var spec = volume.path("spec");
        if (!spec.hasNonNull("claimRef")) {
            return Set.of();
        }
        var all = new References(Fields.text(spec, "claimRef", "namespace"));
        all.add(CLAIMS, spec, "claimRef", "name");
        SOURCES_WITH_SECRET_REF.forEach(
                source -> all.addSecret(spec.path(source).path("secretRef"), "namespace", "name"));
        CSI_NODE_SECRETS.forEach(
                field -> all.addSecret(spec.path("csi").path(field), "namespace", "name"));
        all.addSecret(spec.path("azureFile"), "secretNamespace", "secretName");
        return Set.copyOf(all.found);
    }

    private void addContainer(JsonNode container) {
        for (var source : container.path("envFrom")) {
            add(SECRETS, source, "secretRef", "name");
            add(CONFIG_MAPS, source, "configMapRef", "name");
        }
        for (var variable : container.path("env")) {
            add(SECRETS, variable, "valueFrom", "secretKeyRef", "name");
            add(CONFIG_MAPS, variable, "valueFrom", "configMapKeyRef", "name");
        }
    }

    private void addVolume(JsonNode volume) {
        add(CONFIG_MAPS, volume, "configMap", "name");
        add(SECRETS, volume, "secret", "secretName");
        add(SECRETS, volume, "azureFile", "secretName");
        add(SECRETS, volume, "csi", "nodePublishSecretRef", "name");
        SOURCES_WITH_SECRET_REF.forEach(
                source -> add(SECRETS, volume, source, "secretRef", "name"));
        for (var source : volume.path("projected").path("sources")) {
            add(SECRETS, source, "secret", "name");
            add(CONFIG_MAPS, source, "configMap", "name");
        }
    }

    /** The name of a claim that was generated from a template is in the pod's status. */
    private void addResourceClaim(JsonNode pod, JsonNode claim) {
        add(RESOURCE_CLAIMS, claim, "resourceClaimName");
        if (claim.hasNonNull("resourceClaimTemplateName")) {
            for (var status : pod.path("status").path("resourceClaimStatuses")) {
                if (status.path("name").equals(claim.path("name"))) {
                    add(RESOURCE_CLAIMS, status, "resourceClaimName");
                }
            }
        }
    }

    private void addSecret(JsonNode reference, String namespaceField, String nameField) {
        String own = Fields.text(reference, namespaceField);
        add(SECRETS, own.isEmpty() ? namespace : own, Fields.text(reference, nameField));
    }

    private void add(GroupResource resource, JsonNode from, String... path) {
        add(resource, namespace, Fields.text(from, path));
    }

    private void add(GroupResource resource, String inNamespace, String name) {
        if (!name.isEmpty()) {
            found.add(new Reference(resource, inNamespace, name));
        }
    }
}
