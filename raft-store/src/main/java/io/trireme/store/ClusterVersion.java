package io.trireme.store;

/**
 * The replicated version of a cluster: every member supports everything that it stands for. A log
 * command, stored format or peer message may be used only once the cluster has reached the version
 * that introduced it. The version never decreases.
 */
public record ClusterVersion(int value) implements Comparable<ClusterVersion> {
    /** The first release, which stores no version. */
    public static final ClusterVersion INITIAL = new ClusterVersion(1);

    /** Introduces {@link Store#erase} and encrypted values. */
    public static final ClusterVersion ENCRYPTION = new ClusterVersion(2);

    /** Introduces status reports between members. */
    public static final ClusterVersion REPORTS = new ClusterVersion(2);

    /** Introduces the archive of changes. */
    public static final ClusterVersion ARCHIVE = new ClusterVersion(3);

    /** Servers run rolling operations, and keep the cluster's settings and add-ons. */
    public static final ClusterVersion OPERATIONS = new ClusterVersion(3);

    /** The claims of deleted Nodes are compacted into shared ConfigMaps. */
    public static final ClusterVersion REVOKED_NODES = new ClusterVersion(4);

    /** An add-on's objects may be handed over to a Helm release. */
    public static final ClusterVersion HELM_HANDOVER = new ClusterVersion(4);

    /** The lowest version that this build can run at. */
    public static final ClusterVersion OLDEST = INITIAL;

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

    @Override
    public int compareTo(ClusterVersion other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
