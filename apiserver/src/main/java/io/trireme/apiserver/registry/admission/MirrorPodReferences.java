package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.authorization.References;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rule of {@link NodeRestriction} that a mirror pod refers to no API object. A volume source
 * that is not listed here is rejected, so a new one cannot become a way around the rule.
 */
final class MirrorPodReferences {
    /** The volumes that need no API object, apart from a Secret that they may name. */
    private static final Set<String> PLAIN_VOLUMES =
            Set.of(
                    "awsElasticBlockStore",
                    "azureDisk",
                    "cephfs",
                    "cinder",
                    "downwardAPI",
                    "emptyDir",
                    "fc",
                    "flexVolume",
                    "flocker",
                    "gcePersistentDisk",
                    "gitRepo",
                    "hostPath",
                    "image",
                    "iscsi",
                    "nfs",
                    "photonPersistentDisk",
                    "portworxVolume",
                    "quobyte",
                    "rbd",
                    "scaleIO",
                    "storageos",
                    "vsphereVolume");

    /** The other volumes, each with the words of Kubernetes' message. */
    private static final Map<String, String> API_VOLUMES =
            Map.of(
                    "configMap", "configmaps (via configmap volumes)",
                    "secret", "secrets (via secret volumes)",
                    "csi", "csidrivers (via CSI volumes)",
                    "glusterfs", "endpoints (via glusterFS volumes)",
                    "persistentVolumeClaim", "persistentvolumeclaims",
                    "ephemeral", "persistentvolumeclaims (via ephemeral volumes)",
                    "azureFile", "secrets (via azureFile volumes)");

    private static final Map<String, String> API_PROJECTIONS =
            Map.of(
                    "configMap", "configmaps (via projected volumes)",
                    "secret", "secrets (via projected volumes)",
                    "serviceAccountToken", "serviceaccounts (via projected volumes)",
                    "clusterTrustBundle", "clustertrustbundles",
                    "podCertificate", "podcertificates");

    private static final String UNKNOWN = "error checking mirror pod for API references: unknown ";

    private MirrorPodReferences() {}

    /**
     * @param who the node, as the subject of a message
     */
    static Optional<String> findViolation(String who, JsonNode pod) {
        String refers = who + "can not create pods that reference ";
        var references = References.ofPod(pod);
        for (var resource :
                List.of(References.ACCOUNTS, References.SECRETS, References.CONFIG_MAPS)) {
            if (references.stream().anyMatch(one -> one.resource().equals(resource))) {
                return Optional.of(refers + resource.resource());
            }
        }
        if (!pod.path("spec").path("resourceClaims").isEmpty()) {
            return Optional.of(refers + "resourceclaims");
        }
        return pod.path("spec")
                .path("volumes")
                .valueStream()
                .flatMap(volume -> volume(refers, volume).stream())
                .findFirst();
    }

    private static Optional<String> volume(String refers, JsonNode volume) {
        var named = findReference(API_VOLUMES, volume);
        if (named.isPresent()) {
            return Optional.of(refers + named.get());
        }
        String name = "\"" + Fields.text(volume, "name") + "\"";
        for (var source : volume.path("projected").path("sources")) {
            var projected = findReference(API_PROJECTIONS, source);
            if (projected.isPresent()) {
                return Optional.of(refers + projected.get());
            }
            if (!source.hasNonNull("downwardAPI")) {
                return Optional.of(UNKNOWN + "source for projected volume " + name);
            }
        }
        return NodeRestriction.violation(
                !volume.hasNonNull("projected")
                        && PLAIN_VOLUMES.stream().noneMatch(volume::hasNonNull),
                UNKNOWN + "volume type for volume  " + name);
    }

    private static Optional<String> findReference(Map<String, String> kinds, JsonNode source) {
        return source.propertyNames().stream()
                .filter(field -> kinds.containsKey(field) && source.hasNonNull(field))
                .map(kinds::get)
                .findFirst();
    }
}
