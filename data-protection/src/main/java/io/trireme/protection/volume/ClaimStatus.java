package io.trireme.protection.volume;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A claim with a local volume, as {@code trireme volume list} shows it.
 *
 * @param alsoOn the other nodes that may have newer data than any copy, unless its own has the data
 * @param usedBytes as the node has last reported them
 * @param interval between two backups; empty if there are none
 * @param invalidInterval the annotation's value, if it is none that is understood
 * @param copies oldest first
 * @param task the active one, or else the last one that is still known
 */
public record ClaimStatus(
        String namespace,
        String claim,
        String volume,
        Instant created,
        String node,
        Data data,
        List<String> alsoOn,
        long sizeBytes,
        Optional<Long> usedBytes,
        Optional<Duration> interval,
        Optional<String> invalidInterval,
        List<Copy> copies,
        Optional<VolumeTask> task) {

    /** What is known about the volume's data. */
    public enum Data {
        PRESENT,
        /** The node is up, and lacks the directory. */
        MISSING,
        /** The node's agent has not reported to this cluster, or is of an earlier release. */
        UNKNOWN,
        NODE_NOT_READY,
        NODE_DELETED
    }

    public String key() {
        return namespace + "/" + claim;
    }

    public Optional<Copy> findNewest() {
        return copies.reversed().stream().findFirst();
    }

    /** The arguments that name it in a command. */
    public String arguments() {
        return claim + " -n " + namespace;
    }

    boolean busy() {
        return task.filter(VolumeTask::active).isPresent();
    }

    /** Whether its data or its node is being changed. */
    boolean filling() {
        return task.filter(one -> one.active() && one.kind() != VolumeTask.Kind.BACKUP).isPresent();
    }

    VolumeTask.Part part() {
        return new VolumeTask.Part(volume, namespace, claim, Optional.empty(), Optional.empty());
    }
}
