package io.trireme.store;

/**
 * The replicated version of a cluster: every member supports everything that it stands for. A log
 * command, stored format or peer message may be used only once the cluster has reached the version
 * that introduced it. The version never decreases.
 */
public record ClusterVersion(int value) implements Comparable<ClusterVersion> {
    /** The version of stored data that names none, and of an empty state. */
    public static final ClusterVersion INITIAL = new ClusterVersion(1);

    /** The claims of deleted Nodes are compacted into shared ConfigMaps. */
    public static final ClusterVersion REVOKED_NODES = new ClusterVersion(4);

    /** An add-on's objects may be handed over to a Helm release. */
    public static final ClusterVersion HELM_HANDOVER = new ClusterVersion(4);

    /** A data directory has one member record in place of its marker files. */
    public static final ClusterVersion MEMBER_RECORD = new ClusterVersion(4);

    /** Local volumes have copies, and the store holds their tasks. */
    public static final ClusterVersion VOLUME_COPIES = new ClusterVersion(4);

    /** Pods may have the marks of a move, which every leader of the controllers must finish. */
    public static final ClusterVersion MOVING_PODS = new ClusterVersion(4);

    /** Servers reject the certificates of a user who is revoked. */
    public static final ClusterVersion REVOKED_USERS = new ClusterVersion(4);

    /** A write of an API object also writes who made it. */
    public static final ClusterVersion AUTHORS = new ClusterVersion(4);

    /**
     * The lowest version that this build runs at. A store raises older data to it before it serves
     * a write or a linearizable read.
     */
    public static final ClusterVersion OLDEST = new ClusterVersion(3);

    /** The highest version that this build supports. */
    public static final ClusterVersion CURRENT = new ClusterVersion(4);

    public ClusterVersion {
        if (value < 1) {
            throw new IllegalArgumentException("a cluster version is at least 1, not " + value);
        }
    }

    public boolean isAtLeast(ClusterVersion other) {
        return value >= other.value;
    }

    /** The version that a store runs at whose data has this version. */
    public ClusterVersion orOldest() {
        return isAtLeast(OLDEST) ? this : OLDEST;
    }

    @Override
    public int compareTo(ClusterVersion other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
