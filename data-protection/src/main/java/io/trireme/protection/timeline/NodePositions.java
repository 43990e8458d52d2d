package io.trireme.protection.timeline;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The check that this store continues the position in a node's request, and the warnings about
 * nodes that fail it.
 */
public final class NodePositions implements Feature {
    /** An agent that keeps away from a server asks it again within seconds. */
    private static final Duration WAITING_RETENTION = Duration.ofSeconds(30);

    /** Agents soon follow a rollback, but its writes stay lost. */
    private static final Duration ROLLBACK_RETENTION = Duration.ofDays(1);

    private record Warning(Problem problem, Deadline end) {}

    private final Timeline timeline;
    private final Map<Relation, Warning> warnings = new ConcurrentSkipListMap<>();

    public NodePositions(Timeline timeline) {
        this.timeline = timeline;
    }

    /**
     * @throws ApiStatusException 503, at which an agent tries its other servers
     */
    public void check(String node, ApiRequest request) {
        Relation relation =
                request.headers()
                        .first(NodeAgentNames.POSITION_HEADER)
                        .map(this::compare)
                        .orElse(Relation.UNKNOWN);
        switch (relation) {
            case CONTINUES, UNKNOWN -> {}
            case UNCONFIRMED ->
                    throw rejection("this server is behind the node, and has no quorum");
            case REPLACED ->
                    throw rejection(
                            "the cluster was restored or recovered, and the node has not followed yet");
            case ROLLED_BACK, FORKED ->
                    throw warn(
                            Relation.ROLLED_BACK,
                            ROLLBACK_RETENTION,
                            "the store was rolled back: node %s has seen changes that it lacks. The nodes that it has follow it by themselves, and others after a repeated `trireme join`. To get the changes back, restore the archive"
                                    .formatted(node));
            case SUPERSEDED ->
                    throw warn(
                            relation,
                            WAITING_RETENTION,
                            "node %s follows a cluster that has replaced this one; run `trireme leave --force` on these servers, and join them to it"
                                    .formatted(node));
            case UNRELATED ->
                    throw warn(
                            relation,
                            WAITING_RETENTION,
                            "node %s does not follow this store, which is empty or another cluster's; mount or restore the servers' data, or accept the store by repeating `trireme join` on each node"
                                    .formatted(node));
        }
    }

    private Relation compare(String text) {
        try {
            return timeline.compare(
                    Position.parse(text).orElseThrow(IllegalArgumentException::new));
        } catch (IllegalArgumentException _) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(
                            "the node's position is malformed; stop the agent, and delete agent/history in its data directory"));
        }
    }

    private ApiStatusException warn(Relation relation, Duration retention, String text) {
        // No command is proposed, because the operator must choose which history to keep.
        Problem problem =
                relation == Relation.ROLLED_BACK
                        ? Problem.warning("store-rolled-back", text, "")
                        : Problem.error("node-other-history", text, "");
        warnings.put(relation, new Warning(problem, Deadline.in(retention)));
        return rejection(text);
    }

    private static ApiStatusException rejection(String text) {
        return new ApiStatusException(ApiStatus.unavailable(text));
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return warnings.values().stream()
                .filter(warning -> !warning.end().passed())
                .map(Warning::problem)
                .toList();
    }
}
