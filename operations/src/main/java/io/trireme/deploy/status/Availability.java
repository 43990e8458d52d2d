package io.trireme.deploy.status;

import io.trireme.deploy.report.Problem;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The command's view of {@code /trireme/v1/cluster}, from a server of any release.
 *
 * @param cluster a missing node if no server has sent it
 * @param problems those that the server has reported
 */
public record Availability(JsonNode cluster, List<Problem> problems) {
    static Availability unknown(List<String> reasons) {
        return new Availability(
                MissingNode.getInstance(),
                reasons.stream()
                        .map(
                                text ->
                                        Problem.warning(
                                                "status-unavailable", text, ServerProblems.RETRY))
                        .toList());
    }

    static Availability of(JsonNode cluster) {
        var problems = new ArrayList<Problem>();
        cluster.path("problems")
                .forEach(one -> problems.add(ReportExchange.fromTree(one, Problem.class)));
        // Servers up to 0.3.0 send only texts, and none about nodes that are not Ready.
        if (!cluster.has("problems")) {
            int total = cluster.at("/nodes/total").asInt(0);
            int ready = cluster.at("/nodes/ready").asInt(0);
            if (ready < total) {
                problems.add(NodeCounts.notReadyCount(total, ready));
            }
            cluster.path("warnings")
                    .forEach(
                            text ->
                                    problems.add(
                                            Problem.warning("unclassified", text.asString(), "")));
        }
        return new Availability(cluster, problems);
    }

    Optional<Integer> failuresTolerated() {
        return findNumber("/quorum/failuresTolerated");
    }

    Optional<Integer> level() {
        return findNumber("/level/reached");
    }

    int voters() {
        return findNumber("/quorum/voters").orElse(0);
    }

    int healthyVoters() {
        return findNumber("/quorum/healthy").orElse(0);
    }

    boolean isLearner(String server) {
        return cluster.path("servers")
                .valueStream()
                .anyMatch(
                        one ->
                                one.path("name").asString("").equals(server)
                                        && !one.path("voter").asBoolean(true));
    }

    /** Whether the reporting server cannot reach any of the servers that gave no status either. */
    public boolean confirmsLosses(List<ServerStatus> servers) {
        var lost =
                cluster.path("servers")
                        .valueStream()
                        .filter(one -> !one.path("reachable").asBoolean(true))
                        .map(one -> one.path("name").asString(""))
                        .toList();
        return servers.stream()
                .allMatch(one -> one.raft().isPresent() || lost.contains(one.name()));
    }

    /** The reachable servers by their release. */
    SortedMap<String, List<String>> releases() {
        var releases = new TreeMap<String, List<String>>();
        for (JsonNode server : cluster.path("servers")) {
            if (server.path("reachable").asBoolean(false) && server.hasNonNull("release")) {
                releases.computeIfAbsent(server.path("release").asString(), _ -> new ArrayList<>())
                        .add(server.path("name").asString());
            }
        }
        return releases;
    }

    boolean hasActiveOperation() {
        return cluster.at("/operation/active").asBoolean(false);
    }

    boolean reports(String problemId) {
        return problems.stream().anyMatch(problem -> problem.id().equals(problemId));
    }

    /** A server that sends no problems is too old to take its first backup at once. */
    boolean isFirstBackupPending() {
        return cluster.has("problems")
                && cluster.at("/backup/scheduled").asBoolean(false)
                && !cluster.path("backup").hasNonNull("last")
                && !reports("backup-failed");
    }

    private Optional<Integer> findNumber(String pointer) {
        return Optional.of(cluster.at(pointer)).filter(JsonNode::isNumber).map(JsonNode::asInt);
    }

    /** What the next HA level needs. */
    Optional<String> next() {
        return Optional.of(cluster.at("/level/next"))
                .filter(JsonNode::isString)
                .map(JsonNode::asString);
    }

    private Optional<JsonNode> offSite() {
        return Optional.of(cluster.at("/backup/offSite"))
                .filter(copy -> copy.path("enabled").asBoolean(false));
    }

    /** The lines below the tables. */
    List<String> notes() {
        var notes = new ArrayList<String>();
        offSite().ifPresent(copy -> notes.add("newest off-site change: " + age(copy)));
        if (hasActiveOperation()) {
            notes.add("operation in progress: " + cluster.at("/operation/text").asString(""));
        }
        next().ifPresent(notes::add);
        if (level().orElse(0) == HaLevels.HIGHEST) {
            notes.add(
                    "This HA level holds only for clients that use a virtual IP or a load balancer, which status cannot check.");
        }
        return notes;
    }

    private static String age(JsonNode copy) {
        if (copy.path("ageSeconds").isNumber()) {
            return Math.round(copy.path("ageSeconds").asDouble()) + " s ago";
        }
        return copy.hasNonNull("last") ? "unknown" : "none";
    }

    void putInto(ObjectNode document) {
        document.put("failuresTolerated", failuresTolerated().orElse(null))
                .put("level", level().orElse(null))
                .put("nextLevelNeeds", next().orElse(null));
        offSite().ifPresent(copy -> document.set("offSite", copy));
        if (cluster.path("operation").isObject()) {
            document.set("operation", cluster.path("operation"));
        }
        problems.stream().map(Problem::text).forEach(document.putArray("warnings")::add);
    }

    Availability withProblems(List<Problem> more) {
        return new Availability(cluster, Stream.concat(more.stream(), problems.stream()).toList());
    }
}
