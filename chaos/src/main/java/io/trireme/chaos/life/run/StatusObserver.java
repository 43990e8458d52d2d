package io.trireme.chaos.life.run;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.life.check.Observation.Leader;
import io.trireme.chaos.life.check.Observation.LossReport;
import io.trireme.chaos.life.check.Observation.Status;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.StatusReport;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A reader of the servers' status reports, which name problems, leaders and lost histories. */
final class StatusObserver {
    static final String NO_QUORUM = "no quorum";

    /** A slower response cannot be placed before or after the start of a fault. */
    private static final Duration LATENCY_MAX = Duration.ofSeconds(2);

    private static final List<String> LOSS_PHRASES =
            List.of("writes that the cluster has lost", "data differs");

    private final Journal journal;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    StatusObserver(Journal journal) {
        this.journal = journal;
    }

    JsonNode poll(Connection server) throws IOException, InterruptedException {
        Duration sent = journal.now();
        JsonNode report = server.get(ClusterApi.CLUSTER);
        Duration at = journal.now();
        List<String> problems = problems(report);
        // A server that waits to be added knows no other members to report on.
        boolean waiting =
                report.at("/quorum/voters").asInt(-1) == 0 && problems.contains(NO_QUORUM);
        if (!waiting && at.minus(sent).compareTo(LATENCY_MAX) < 0) {
            journal.observe(new Status(at, problems));
        }
        for (String problem : problems) {
            // A warning stays for a day, and must not excuse a later loss.
            if (LOSS_PHRASES.stream().anyMatch(problem::contains) && seen.add(problem)) {
                journal.log("status: " + problem);
                journal.observe(new LossReport(at, problem));
            }
        }
        observeLeaders(report, sent);
        return report;
    }

    private static List<String> problems(JsonNode report) {
        var problems = new ArrayList<String>();
        report.path("warnings").forEach(warning -> problems.add(warning.asString()));
        StatusReport.parse(report)
                .problems()
                .forEach((server, problem) -> {
                    if (!problem.isEmpty()) {
                        problems.add(server + ": " + problem);
                    }
                });
        if (!report.at("/quorum/available").asBoolean(false)) {
            problems.add(NO_QUORUM);
        }
        if (report.at("/store/full").asBoolean(false)) {
            problems.add("the store has reached its quota");
        }
        if (report.at("/operation/active").asBoolean(false)) {
            problems.add(report.at("/operation/text").asString(""));
        }
        return problems;
    }

    /** Takes only what a server says of itself, since its view of the others may be old. */
    private void observeLeaders(JsonNode report, Duration at) {
        String self = report.required("server").asString();
        for (JsonNode server : report.path("servers")) {
            if (server.path("name").asString("").equals(self)
                    && server.path("role").asString("").equals("leader")) {
                journal.observe(new Leader(at, "store", server.required("term").asLong(), self));
            }
        }
        for (JsonNode leader : report.path("leaders")) {
            if (leader.hasNonNull("token") && leader.path("leader").asString("").equals(self)) {
                journal.observe(
                        new Leader(
                                at,
                                leader.required("role").asString(),
                                Long.parseLong(leader.get("token").asString()),
                                self));
            }
        }
    }

    /** Waits until all members are ready and agree, and none reports an error or an operation. */
    void awaitWhole(Endpoints endpoints) throws IOException, InterruptedException {
        try (var api = new ClusterApi(endpoints)) {
            Eventually.run(() -> {
                Optional<String> problem = api.findProblem();
                if (problem.isPresent()) {
                    throw new IOException(problem.get());
                }
            });
        }
        for (String name : endpoints.servers().keySet()) {
            try (var server = Connection.to(endpoints, name)) {
                Eventually.run(() -> requireCalm(name, poll(server)));
            }
        }
    }

    private static void requireCalm(String server, JsonNode report) throws IOException {
        boolean error =
                report.path("problems")
                        .valueStream()
                        .anyMatch(problem -> problem.path("severity").asString("").equals("error"));
        List<String> problems = problems(report);
        if (error || problems.size() > report.path("warnings").size()) {
            throw new IOException(server + " still reports " + problems);
        }
    }
}
