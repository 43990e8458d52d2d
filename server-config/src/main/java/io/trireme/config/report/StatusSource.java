package io.trireme.config.report;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * A feature's part of the cluster's status. Any thread may call it. It must not wait for a quorum,
 * and must reveal no secret, since the status is not only for administrators.
 */
@FunctionalInterface
public interface StatusSource {
    /** Finds the feature's problems in the whole cluster. */
    List<Problem> problems(ServerReports servers);

    /** Sets the feature's fields in this server's report. {@code ServerReport} declares them. */
    default void addToReport(ObjectNode report) {}

    /** Sets the feature's fields in {@code /trireme/v1/cluster}. */
    default void addToCluster(ObjectNode cluster, ServerReports servers) {}
}
