package io.trireme.operations.status;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Members.Member;
import io.trireme.store.StoreException;
import io.trireme.store.StoreSpace;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@code /trireme/v1/cluster}, as {@code trireme-openapi.json} describes it.
 *
 * @param nodeLoss what level 5 needs of the workloads
 * @param elected when the Raft leader's term began, if that is known
 * @param apiUrls finds the API of a server that has not reported it
 * @param local whether this is a local cluster
 * @param commandOptions those with which a command finds it; empty if it needs none
 */
record ClusterDocument(
        ClusterView view,
        ClusterVersion version,
        StoreSpace space,
        NodeCounts nodes,
        Optional<String> nodeLoss,
        Optional<Instant> elected,
        Function<Member, Optional<String>> apiUrls,
        boolean local,
        String commandOptions) {

    ObjectNode toJson(List<StatusSource> sources) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("server", view.self())
                .put("time", view.time().toString())
                .put("clusterVersion", version.value())
                .put("commandOptions", commandOptions);
        root.putObject("quorum")
                .put("available", view.hasQuorum())
                .put("ageSeconds", Times.seconds(view.contactAge()))
                .put("voters", view.voters())
                .put("needed", view.needed())
                .put("healthy", view.healthyVoters())
                .put("failuresTolerated", view.failuresTolerated());
        ArrayNode servers = root.putArray("servers");

        leaders(root.putArray("leaders"));
        root.putObject("store")
                .put("usedBytes", space.inUseBytes())
                .put("quotaBytes", space.quotaBytes())
                .put("revision", view.store().revision().value())
                .put("full", !space.alarms().isEmpty());
        backup(root.putObject("backup"));
        root.putObject("nodes")
                .put("total", nodes.total())
                .put("ready", nodes.ready())
                .put("real", nodes.real());
        writes(root.putObject("writes"));
        int level = level(root.putObject("level"));
        root.putNull("operation");
        var problems = new ArrayList<>(nodes.problems());
        problems.addAll(StoreProblems.of(view, space));
        problems.addAll(addFeatures(root, sources));
        Optional<String> operation = findRunning(root.path("operation"));
        view.servers().forEach(server -> server(servers.addObject(), server, operation));
        var facts = ReportExchange.fromTree(root, ClusterFacts.class);
        root.set("stop", ReportExchange.toTree(StopSummary.of(facts)));
        var verdict = ClusterVerdict.judge(facts, level, problems);
        verdict.withProblems(
                        verdict.problems().stream()
                                .map(one -> local ? one.inLocalCluster() : one)
                                .toList())
                .putInto(root);
        return root;
    }

    /** A paused operation stops no server, and checks the quorum itself when it is resumed. */
    private static Optional<String> findRunning(JsonNode operation) {
        boolean idle =
                operation.at("/progress/paused").asBoolean(false)
                        && !operation.at("/progress/current/running").asBoolean(false);
        return operation.path("active").asBoolean(false) && !idle
                ? Optional.of(operation.path("summary").asString())
                : Optional.empty();
    }

    /** Returns the features' problems. One that cannot be read does not hide the others. */
    private List<Problem> addFeatures(ObjectNode root, List<StatusSource> sources) {
        ServerReports reports = view.reports();
        var problems = new ArrayList<Problem>();
        for (StatusSource source : sources) {
            try {
                source.addToCluster(root, reports);
                problems.addAll(source.problems(reports));
            } catch (StoreException | JacksonException e) {
                String message = "a part of the status cannot be read: " + e.getMessage();
                problems.add(
                        Problem.error("status-incomplete", message, Problem.SERVER_LOG)
                                .on(view.self()));
            }
        }
        return problems.stream().distinct().toList();
    }

    private void server(ObjectNode into, ServerView server, Optional<String> operation) {
        var details = server.details();
        var advice = StopAdvice.of(server, view, operation);
        into.put("name", server.name())
                .put(
                        "apiUrl",
                        details.flatMap(ServerReport.Details::apiUrl)
                                .or(() -> apiUrls.apply(server.member()))
                                .orElse(null))
                .put("peerAddress", server.member().address())
                .put("reachable", server.isReachable())
                .put("ageSeconds", Times.seconds(server.age()))
                .put("ready", server.ready())
                .put("reason", server.notReady())
                .put("unhealthy", view.findCause(server).orElse(null))
                .put("loading", server.health().loading())
                .put("role", view.role(server))
                .put("voter", server.votes())
                .put("term", view.term(server).orElse(null))
                .put("index", server.raft().map(ServerReport.Raft::index).orElse(null))
                .put("lag", view.lag(server).orElse(null))
                .put("version", server.report().map(ServerReport::version).orElse(null))
                .put("release", details.map(ServerReport.Details::release).orElse(null))
                .put(
                        "certificatesExpire",
                        text(details.flatMap(one -> one.certificates().expire())))
                .put("lastBackup", text(lastBackup(server)))
                .put("safeToStop", advice.safe())
                .put("stopReason", advice.reason());
    }

    private void leaders(ArrayNode into) {
        String leader = view.store().leader().orElse(null);
        into.addObject()
                .put("role", "store")
                .put("leader", leader)
                .put("server", leader)
                .putNull("token")
                .putNull("stalled")
                .put("since", text(elected))
                .put("ageSeconds", Times.seconds(view.contactAge()))
                .put("lapsed", leader != null && view.leader().isEmpty());
        for (LeaseView lease : view.leases()) {
            Optional<String> holder = lease.holder();
            into.addObject()
                    .put("role", lease.role())
                    .put("leader", holder.orElse(null))
                    .put("server", holder.flatMap(view::find).map(ServerView::name).orElse(null))
                    .put(
                            "token",
                            holder.flatMap(_ -> lease.token())
                                    .map(token -> Long.toString(token.value()))
                                    .orElse(null))
                    .put("since", text(holder.flatMap(_ -> Times.parse(lease.lease().since()))))
                    .put("ageSeconds", Times.seconds(Optional.of(lease.age())))
                    .put("lapsed", lease.isLapsed())
                    .put("stalled", view.findStall(lease).orElse(null));
        }
    }

    private void backup(ObjectNode into) {
        Optional<ServerView> newest =
                view.reachable()
                        .filter(server -> lastBackup(server).isPresent())
                        .max(Comparator.comparing(server -> lastBackup(server).orElseThrow()));
        into.put(
                        "scheduled",
                        view.reachable()
                                .flatMap(server -> server.details().stream())
                                .anyMatch(one -> one.backups().scheduled()))
                .put("last", text(newest.flatMap(ClusterDocument::lastBackup)))
                .put("server", newest.map(ServerView::name).orElse(null));
    }

    private void writes(ObjectNode into) {
        var writes =
                WriteRates.sum(
                        view.reachable()
                                .flatMap(server -> server.details().stream())
                                .map(ServerReport.Details::writes)
                                .toList());
        into.put("perSecond", (double) Math.round(writes.perSecond() * 10) / 10)
                .put("p50Millis", writes.findMillis(0.5).orElse(null))
                .put("p99Millis", writes.findMillis(0.99).orElse(null));
    }

    private int level(ObjectNode into) {
        var levels = HaLevels.of(HaLevels.Facts.of(view, nodes, local), nodeLoss);
        ArrayNode list =
                into.put("reached", levels.reached())
                        .put("next", levels.next().orElse(null))
                        .put(
                                "note",
                                local
                                        ? "This local cluster counts each server as a machine."
                                        : null)
                        .putArray("levels");
        for (HaLevels.Level level : levels.levels()) {
            list.addObject()
                    .put("level", level.level())
                    .put("name", level.name())
                    .put("met", level.needs().isEmpty())
                    .put("needs", level.needs().orElse(null));
        }
        return levels.reached();
    }

    private static Optional<Instant> lastBackup(ServerView server) {
        return server.details().flatMap(one -> one.backups().last());
    }

    private static String text(Optional<Instant> time) {
        return time.map(Instant::toString).orElse(null);
    }
}
