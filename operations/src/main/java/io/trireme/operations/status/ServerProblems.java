package io.trireme.operations.status;

import io.trireme.config.report.Problem;
import io.trireme.operations.status.ClusterFacts.Leader;
import io.trireme.operations.status.ClusterFacts.Server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The problems of the quorum, the servers and the leaders. Pure. */
record ServerProblems(ClusterFacts cluster) {
    static final String RAISE_QUOTA = "trireme config set quota-backend-bytes=BYTES";
    private static final String CONTROLLER_MANAGER = "controller-manager";

    List<Problem> all() {
        var problems = new ArrayList<Problem>();
        if (!cluster.quorum().available() && cluster.quorum().voters() > 0) {
            problems.add(quorum());
        }
        cluster.servers().forEach(server -> problems.addAll(of(server)));
        int behind = cluster.quorum().voters() - cluster.quorum().healthy();
        if (problems.isEmpty() && behind > 0) {
            problems.add(
                    Problem.error(
                            "server-behind",
                            "voting servers that are catching up, or that the leader cannot reach: "
                                    + behind,
                            "trireme store member list"));
        }
        if (cluster.store().full()) {
            problems.add(
                    Problem.error(
                            "store-full",
                            "the store is full (quota-backend-bytes): creates and updates are rejected until objects are deleted; reads and deletes still work",
                            RAISE_QUOTA));
        }
        if (cluster.quorum().available()) {
            problems.addAll(leaders());
        }
        return problems;
    }

    static Problem down(String server, String reason) {
        return Problem.error(
                        "server-down",
                        server + ": " + reason,
                        "sudo systemctl start trireme-server")
                .on(server);
    }

    static Problem unreachable(String server, String reason) {
        return Problem.error("server-unreachable", server + ": " + reason, Problem.SERVER_LOG)
                .on(server);
    }

    private Problem quorum() {
        String facts =
                "%s reaches %d of %d voting servers, and a quorum is %d; %s"
                        .formatted(
                                cluster.server(),
                                cluster.servers().stream()
                                        .filter(one -> one.voter() && one.reachable())
                                        .count(),
                                cluster.quorum().voters(),
                                cluster.quorum().needed(),
                                cluster.quorum()
                                        .ageSeconds()
                                        .map(age -> Times.age(Duration.ofSeconds(age.longValue())))
                                        .map(age -> "it has had no Raft leader for " + age)
                                        .orElse("it has had no Raft leader since it started"));
        return cluster.mayBeCutOff()
                ? Problem.error("quorum-unknown", "quorum unknown: " + facts, "")
                : Problem.error("no-quorum", "no quorum: " + facts, "");
    }

    private static List<Problem> of(Server server) {
        var problems = new ArrayList<Problem>();
        String name = server.name();
        Optional<String> cause =
                server.unhealthy()
                        .filter(text -> !server.isDown() || HealthFindings.explainsExit(text));
        cause.map(text -> Problem.error("server-unhealthy", name + ": " + text, Problem.SERVER_LOG))
                .ifPresent(problem -> problems.add(problem.on(name)));
        if (server.isDown()) {
            problems.add(down(name, server.reason()));
        } else if (!server.reachable()) {
            problems.add(unreachable(name, server.reason()));
        } else if (!server.ready() && cause.filter(server.reason()::contains).isEmpty()) {
            String message = name + ": " + server.reason();
            problems.add(Problem.error("server-not-ready", message, Problem.SERVER_LOG).on(name));
        }
        return problems;
    }

    private List<Problem> leaders() {
        var problems = new ArrayList<Problem>();
        cluster.leaders().forEach(leader -> findProblem(leader).ifPresent(problems::add));
        // A new cluster has no Lease yet. Only the scheduler can be switched off.
        if (cluster.leaders().stream().noneMatch(one -> one.role().equals(CONTROLLER_MANAGER))) {
            problems.add(noLeader(CONTROLLER_MANAGER));
        }
        return problems;
    }

    private static Optional<Problem> findProblem(Leader role) {
        if (role.leader().isEmpty() || role.lapsed()) {
            return Optional.of(noLeader(role.role()));
        }
        String server = role.leader().get();
        return role.stalled()
                .map(cause -> "%s on %s is stalled: %s".formatted(role.role(), server, cause))
                .map(text -> Problem.error("leader-stalled", text, Problem.SERVER_LOG).on(server));
    }

    private static Problem noLeader(String role) {
        return Problem.error("no-leader", role + " has no leader", "trireme status --watch");
    }
}
