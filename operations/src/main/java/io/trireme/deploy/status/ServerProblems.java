package io.trireme.deploy.status;

import io.trireme.deploy.config.RunningBuild;
import io.trireme.deploy.report.Problem;
import io.trireme.deploy.status.ServerStatus.State;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The problems of the quorum, the servers and the leaders. The command finds these itself, since no
 * server may respond. Pure.
 */
record ServerProblems(ClusterStatus status, Instant now) {
    static final String RETRY = "trireme status --timeout 60s";
    static final String RAISE_QUOTA = "trireme config set quota-backend-bytes=BYTES";
    private static final String WATCH = "trireme status --watch";

    List<Problem> all() {
        var problems = new ArrayList<Problem>();
        if (!status.hasQuorum()) {
            problems.add(quorum());
        }
        status.servers().forEach(server -> problems.addAll(of(server)));
        Availability cluster = status.availability();
        int behind = cluster.voters() - cluster.healthyVoters();
        if (problems.isEmpty() && behind > 0) {
            problems.add(
                    Problem.error(
                            "server-behind",
                            "voting servers that are catching up, or that the leader cannot reach: "
                                    + behind,
                            "trireme store member list"));
        }
        if (status.servers().stream()
                .flatMap(server -> server.raft().stream())
                .anyMatch(ServerStatus.Raft::full)) {
            problems.add(
                    Problem.error(
                            "store-full",
                            "the store is full (quota-backend-bytes): creates and updates are rejected until objects are deleted; reads and deletes still work",
                            RAISE_QUOTA));
        }
        var components = new TreeSet<>(status.leaders().keySet());
        // A new cluster has no Lease yet. Only the scheduler can be switched off.
        components.add("controller-manager");
        components.forEach(component -> findLeaderProblem(component).ifPresent(problems::add));
        findMixedReleases().ifPresent(problems::add);
        return problems;
    }

    private Problem quorum() {
        String data =
                status.asOf(now)
                        .map(time -> "the data shown is " + Times.age(time, now) + " old")
                        .orElse("no cluster state is available");
        int all = status.servers().size();
        if (status.isQuorumKnown()) {
            return Problem.error(
                    "no-quorum",
                    "no quorum: %d of %d servers respond, and none is the leader; %s"
                            .formatted(status.count(State.UP), all, data),
                    "");
        }
        return Problem.error(
                "quorum-unknown",
                "quorum unknown: %d of %d servers gave no status, and no other is the leader; %s"
                        .formatted(status.count(State.UNKNOWN), all, data),
                RETRY);
    }

    private List<Problem> of(ServerStatus server) {
        var problems = new ArrayList<Problem>();
        String name = server.name();
        Optional<String> cause = status.findCause(server);
        cause.ifPresent(
                text ->
                        problems.add(
                                Problem.error(
                                        "server-unhealthy",
                                        name + ": " + text,
                                        Problem.SERVER_LOG)));
        if (!server.ready() && cause.filter(server.reason()::endsWith).isEmpty()) {
            String message =
                    name + ": " + (server.reason().isEmpty() ? "not ready" : server.reason());
            problems.add(
                    switch (server.state()) {
                        case DOWN ->
                                Problem.error(
                                        "server-down",
                                        message,
                                        "sudo systemctl start trireme-server");
                        case UNKNOWN ->
                                Problem.error("server-unreachable", message, Problem.SERVER_LOG);
                        case UP -> Problem.error("server-not-ready", message, Problem.SERVER_LOG);
                    });
        }
        return problems.stream().map(problem -> problem.on(name)).toList();
    }

    private Optional<Problem> findLeaderProblem(String component) {
        Optional<String> leader =
                Optional.ofNullable(status.leaders().get(component))
                        .flatMap(ServerStatus.LeaseStatus::leader);
        if (leader.isEmpty()) {
            return Optional.of(Problem.error("no-leader", component + " has no leader", WATCH))
                    .filter(_ -> status.hasQuorum());
        }
        return status.findStall(component)
                .map(cause -> "%s on %s is stalled: %s".formatted(component, leader.get(), cause))
                .map(
                        text ->
                                Problem.error("leader-stalled", text, Problem.SERVER_LOG)
                                        .on(leader.get()));
    }

    /** Servers compare the ids of their builds, which releases up to 0.3.0 do not report. */
    private Optional<Problem> findMixedReleases() {
        Availability cluster = status.availability();
        if (cluster.releases().size() < 2 || cluster.hasActiveOperation()) {
            return Optional.empty();
        }
        return Optional.of(RunningBuild.mixedBuilds(cluster.releases()))
                .filter(problem -> !cluster.reports(problem.id()));
    }
}
