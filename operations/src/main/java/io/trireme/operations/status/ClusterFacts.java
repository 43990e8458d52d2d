package io.trireme.operations.status;

import java.util.List;
import java.util.Optional;

/** The fields of {@code /trireme/v1/cluster} on which the verdict and the stop advice rest. */
record ClusterFacts(
        String server, Quorum quorum, List<Server> servers, List<Leader> leaders, Space store) {
    /** The reason of a server whose machine is up, and on whose port no process listens. */
    static final String REFUSED = "connection refused";

    record Quorum(
            boolean available,
            Optional<Double> ageSeconds,
            int voters,
            int needed,
            int healthy,
            int failuresTolerated) {}

    record Server(
            String name,
            boolean reachable,
            boolean ready,
            String reason,
            Optional<String> unhealthy,
            String role,
            boolean voter,
            boolean safeToStop,
            String stopReason) {
        boolean isDown() {
            return !reachable && reason.equals(REFUSED);
        }
    }

    record Leader(String role, Optional<String> leader, boolean lapsed, Optional<String> stalled) {}

    record Space(boolean full) {}

    /**
     * Whether the other servers may have a quorum that this one is no part of. A server that waits
     * to be added knows no voters.
     */
    boolean mayBeCutOff() {
        List<Server> running =
                servers.stream()
                        .filter(one -> one.voter() && !one.isDown() && !one.name().equals(server))
                        .toList();
        boolean mayLead =
                running.stream().anyMatch(one -> !one.reachable() || one.role().equals("leader"));
        return quorum.voters() == 0 || (running.size() >= quorum.needed() && mayLead);
    }
}
