package io.trireme.deploy.status;

import io.trireme.deploy.status.ServerStatus.Raft;
import io.trireme.deploy.status.ServerStatus.State;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Whether a server can be stopped without an outage; pure.
 *
 * @param problems why it cannot, or why that is unknown
 * @param notes what an operator should know besides
 */
public record UpgradeCheck(String server, List<String> problems, List<String> notes) {
    /** As for the promotion of a learner. */
    static final long LAG_MAX_ENTRIES = 200;

    public boolean safe() {
        return problems.isEmpty();
    }

    /** The result when no leader confirms a quorum. */
    public static UpgradeCheck withoutLeader(String server, ClusterStatus status) {
        var problems = new ArrayList<>(List.of("no Raft leader confirms a quorum"));
        status.servers().stream()
                .flatMap(one -> findProblem(one, status).stream())
                .forEach(problems::add);
        return new UpgradeCheck(server, problems, List.of());
    }

    /**
     * @param voters whether each member votes, by name
     * @param committed the leader's applied index, read before {@code status}: servers are not read
     *     at the same instant, so their indices cannot be compared with each other
     */
    public static UpgradeCheck of(
            String server,
            ClusterStatus status,
            SortedMap<String, Boolean> voters,
            long committed) {
        Optional<ServerStatus> leader = status.raftLeader();
        if (leader.isEmpty()) {
            return withoutLeader(server, status);
        }
        var problems = new ArrayList<String>();
        long healthyVoters = 0;
        for (var member : voters.entrySet()) {
            if (!member.getKey().equals(server)) {
                Optional<String> problem = problemOf(member.getKey(), status, committed);
                problem.ifPresent(problems::add);
                healthyVoters += problem.isEmpty() && member.getValue() ? 1 : 0;
            }
        }
        long quorum = voters.values().stream().filter(votes -> votes).count() / 2 + 1;
        if (healthyVoters < quorum) {
            problems.add(
                    "without %s, the number of healthy voting members is %d, and a quorum is %d"
                            .formatted(server, healthyVoters, quorum));
        }
        status.servers().stream()
                .filter(one -> !one.name().equals(server) && one.ready() && one.health().loading())
                .forEach(one -> problems.add(loading(one.name())));
        var notes = new ArrayList<String>();
        leader.get()
                .versions()
                .flatMap(ServerStatus.Versions::activities)
                .ifPresentOrElse(
                        all -> all.forEach(activity -> problems.add(inProgress(activity))),
                        () ->
                                notes.add(
                                        "the Raft leader runs the first release, which does not report membership changes or snapshot transfers"));
        if (leader.get().name().equals(server)) {
            notes.add(server + " is the Raft leader; a graceful stop transfers leadership first");
        }
        return new UpgradeCheck(server, problems, notes);
    }

    static String loading(String server) {
        return "the informers of " + server + " are still loading";
    }

    static String inProgress(String activity) {
        return "a " + activity.replace('-', ' ') + " is in progress";
    }

    private static Optional<String> problemOf(String name, ClusterStatus status, long committed) {
        Optional<ServerStatus> found =
                status.servers().stream().filter(one -> one.name().equals(name)).findFirst();
        if (found.isEmpty()) {
            return Optional.of("the state of " + name + " is unknown: it has no API address");
        }
        Optional<String> problem = findProblem(found.get(), status);
        if (problem.isPresent()) {
            return problem;
        }
        long lag = committed - found.get().raft().map(Raft::appliedIndex).orElse(0L);
        return lag > LAG_MAX_ENTRIES
                ? Optional.of("%s is %d log entries behind".formatted(name, lag))
                : Optional.empty();
    }

    private static Optional<String> findProblem(ServerStatus server, ClusterStatus status) {
        return status.findCause(server)
                .map(cause -> server.name() + ": " + cause)
                .or(() -> server.ready() ? Optional.empty() : Optional.of(notReady(server)));
    }

    private static String notReady(ServerStatus server) {
        return (server.state() == State.UNKNOWN
                        ? "the state of %s is unknown: %s"
                        : "%s is not ready: %s")
                .formatted(server.name(), server.reason());
    }
}
