package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.Fields;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * Fields of pods that Kubernetes 1.36 knows and does not keep, because the features that they
 * belong to are off unless somebody turns them on: ContainerStopSignals, GenericWorkload,
 * ClusterTrustBundleProjection, PodCertificateRequest, ImageVolumeWithDigest and
 * DRANodeAllocatableResources.
 */
final class DisabledPodFields {
    private DisabledPodFields() {}

    /**
     * @param containerLists the lists of containers that a spec has
     */
    static void drop(ObjectNode spec, List<String> containerLists) {
        spec.remove("schedulingGroup");
        for (var list : containerLists) {
            for (var container : Fields.objects(spec, list)) {
                boolean had =
                        container.get("lifecycle") instanceof ObjectNode lifecycle
                                && lifecycle.remove("stopSignal") != null;
                if (had && container.path("lifecycle").isEmpty()) {
                    container.remove("lifecycle");
                }
            }
        }
        for (var volume : Fields.objects(spec, "volumes")) {
            for (var source : Fields.objects(volume, "projected", "sources")) {
                source.remove(List.of("clusterTrustBundle", "podCertificate"));
            }
        }
    }

    static void dropFromStatus(ObjectNode status) {
        status.remove("nodeAllocatableResourceClaimStatuses");
        for (var list :
                List.of(
                        "initContainerStatuses",
                        "containerStatuses",
                        "ephemeralContainerStatuses")) {
            for (var container : Fields.objects(status, list)) {
                Fields.objects(container, "volumeMounts")
                        .forEach(mount -> mount.remove("volumeStatus"));
            }
        }
    }
}
