package io.trireme.operations.status;

import io.trireme.operations.status.ClusterFacts.Server;

import java.util.List;

/**
 * The {@link StopAdvice} for all running servers in one answer. The components are the fields of a
 * JSON document. Pure.
 *
 * @param answer {@code any}, {@code some} or {@code none}
 */
record StopSummary(String answer, String title, String detail) {
    static StopSummary of(ClusterFacts cluster) {
        List<Server> running = cluster.servers().stream().filter(Server::reachable).toList();
        List<String> safe = running.stream().filter(Server::safeToStop).map(Server::name).toList();
        if (safe.size() == running.size()) {
            return new StopSummary("any", "Yes, any one", "Then check here again before the next.");
        }
        Server held = running.stream().filter(one -> !one.safeToStop()).findFirst().orElseThrow();
        if (!safe.isEmpty()) {
            return new StopSummary(
                    "some",
                    "Only " + String.join(" or ", safe),
                    "Not %s. %s".formatted(held.name(), held.stopReason()));
        }
        List<String> missing =
                cluster.servers().stream()
                        .filter(one -> one.voter() && !one.reachable())
                        .map(Server::name)
                        .toList();
        boolean needed = !missing.isEmpty() && cluster.quorum().failuresTolerated() == 0;
        return new StopSummary(
                "none",
                "No",
                needed
                        ? "Bring back " + String.join(" and ", missing) + " first."
                        : held.stopReason());
    }
}
