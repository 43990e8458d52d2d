package io.trireme.store;

/** The result of a request to raise the cluster version. */
public sealed interface VersionOutcome {
    /** The cluster has this version, the highest that all its members support. */
    record Reached(ClusterVersion version) implements VersionOutcome {}

    /**
     * The version is unchanged.
     *
     * @param reason for an operator
     */
    record Rejected(String reason) implements VersionOutcome {}
}
