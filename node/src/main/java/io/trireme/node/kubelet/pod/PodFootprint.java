package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.json.ObjectCodec;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The limits on the threads and the heap that pods take in the agent. */
public final class PodFootprint {
    /** Each container and each storage volume has up to four threads. */
    static final int CONTAINERS_MAX = 256;

    static final int STORAGE_VOLUMES_MAX = 256;

    /** Smaller pods are always admitted, so large ones cannot lock their neighbours out. */
    static final long FREE_BYTES = 64 << 10;

    /** As JSON. The decoded objects can be ten times as large. */
    static final long SHARED_BYTES_MAX = 32 << 20;

    private static final String REASON = "PodTooLarge";

    private PodFootprint() {}

    /** The pod's part of {@link #SHARED_BYTES_MAX}. */
    public static long sharedBytes(Pod pod) {
        return Math.max(0, ObjectCodec.write(pod).length - FREE_BYTES);
    }

    /**
     * @param takenBytes the {@link #sharedBytes} of the node's other unfinished pods
     */
    public static Optional<Problem> findRejection(Pod pod, long takenBytes) {
        PodSpec spec = pod.getSpec();
        long containers = containers(spec).count();
        if (containers > CONTAINERS_MAX) {
            return tooMany(containers, "containers", CONTAINERS_MAX);
        }
        long volumes = spec.getVolumes().stream().filter(PodFootprint::isStorage).count();
        if (volumes > STORAGE_VOLUMES_MAX) {
            return tooMany(volumes, "persistent, CSI and NFS volumes", STORAGE_VOLUMES_MAX);
        }
        long bytes = sharedBytes(pod);
        if (bytes > 0 && takenBytes + bytes > SHARED_BYTES_MAX) {
            return reject(
                    "its object has %d KiB, and the node's other pods above %d KiB already take %d of %d MiB"
                            .formatted(
                                    (bytes + FREE_BYTES) >> 10,
                                    FREE_BYTES >> 10,
                                    takenBytes >> 20,
                                    SHARED_BYTES_MAX >> 20));
        }
        return Optional.empty();
    }

    /** Whether {@link #trim} removes fields of this pod, so that it must not be written back. */
    public static boolean isTrimmed(Pod pod) {
        return PodStates.finished(pod) && !PodOrigin.isMirror(pod);
    }

    /** Removes from a finished pod the large fields that only scheduling and a start need. */
    public static void trim(Pod pod) {
        if (!isTrimmed(pod)) {
            return;
        }
        pod.getMetadata().setAnnotations(Map.of());
        PodSpec spec = pod.getSpec();
        spec.setAffinity(null);
        spec.setTolerations(List.of());
        spec.setTopologySpreadConstraints(List.of());
        spec.setHostAliases(List.of());
        containers(spec)
                .forEach(container -> {
                    container.setCommand(List.of());
                    container.setArgs(List.of());
                    container.setEnv(List.of());
                    container.setEnvFrom(List.of());
                });
    }

    private static Stream<Container> containers(PodSpec spec) {
        return Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream());
    }

    private static boolean isStorage(Volume volume) {
        return volume.getPersistentVolumeClaim() != null
                || volume.getEphemeral() != null
                || volume.getCsi() != null
                || volume.getNfs() != null;
    }

    private static Optional<Problem> tooMany(long count, String what, int limit) {
        return reject("it has %d %s, and the limit is %d".formatted(count, what, limit));
    }

    private static Optional<Problem> reject(String why) {
        return Optional.of(new Problem(REASON, "Pod was rejected: " + why));
    }
}
