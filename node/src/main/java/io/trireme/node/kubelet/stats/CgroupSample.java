package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.Optional;

/**
 * One cgroup, as cAdvisor reports it: the root, that of all pods, a pod's, or a container's.
 *
 * @param id the cgroup's absolute path
 * @param network of the node on the root's sample, and of a pod on the pod's
 * @param fs the node's file system on the root's sample, the writable layer on a container's
 */
public record CgroupSample(
        String id,
        Owner owner,
        Instant startTime,
        CgroupUsage usage,
        CgroupDetails details,
        Optional<NetworkStats> network,
        Optional<FsStats> fs) {
    /** The pod and container of a cgroup. The names that do not apply are empty. */
    public record Owner(
            String namespace, String pod, String container, String containerId, String image) {
        static final Owner NODE = new Owner("", "", "", "", "");
    }
}
