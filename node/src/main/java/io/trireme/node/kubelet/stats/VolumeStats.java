package io.trireme.node.kubelet.stats;

import java.util.Optional;

/**
 * The usage of a pod's volume.
 *
 * @param name as in the pod's {@code spec.volumes}
 * @param claimName of the PersistentVolumeClaim, in the pod's namespace
 */
public record VolumeStats(String name, Optional<String> claimName, FsStats fs) {}
