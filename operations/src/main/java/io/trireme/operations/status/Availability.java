package io.trireme.operations.status;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command's view of {@code /trireme/v1/cluster}, from this or the previous release.
 *
 * @param cluster a missing node if no server has sent it
 * @param verdict the server's verdict in that document
 * @param failure why a responding server has not sent it; otherwise empty
 */
public record Availability(JsonNode cluster, Optional<ClusterVerdict> verdict, String failure) {
    static final Availability NONE = unknown("");

    static Availability unknown(String failure) {
        return new Availability(MissingNode.getInstance(), Optional.empty(), failure);
    }

    static Availability of(JsonNode cluster) {
        return new Availability(cluster, Optional.of(ClusterVerdict.read(cluster)), "");
    }

    Optional<ClusterFacts> facts() {
        return verdict.map(_ -> ReportExchange.fromTree(cluster, ClusterFacts.class));
    }

    /** Whether the reporting server has a quorum. */
    public boolean hasQuorum() {
        return cluster.at("/quorum/available").asBoolean(false);
    }

    Optional<Integer> failuresTolerated() {
        return findNumber("/quorum/failuresTolerated");
    }

    Optional<Integer> level() {
        return findNumber("/level/reached");
    }

    boolean isLearner(String server) {
        return cluster.path("servers")
                .valueStream()
                .anyMatch(one ->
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

    private boolean hasActiveOperation() {
        return cluster.at("/operation/active").asBoolean(false);
    }

    boolean reports(String problemId) {
        return verdict.stream()
                .flatMap(one -> one.problems().stream())
                .anyMatch(problem -> problem.id().equals(problemId));
    }

    boolean isFirstBackupPending() {
        return cluster.at("/backup/scheduled").asBoolean(false)
                && !cluster.path("backup").hasNonNull("last")
                && !reports("backup-failed");
    }

    /** Whether a running server is not ready or not healthy yet, as is usual after its start. */
    boolean hasStartingServer() {
        return facts().stream()
                .flatMap(facts -> facts.servers().stream())
                .anyMatch(
                        one -> one.reachable() && (!one.isReady() || one.unhealthy().isPresent()));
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
        if (cluster.at("/level/note").isString()) {
            notes.add(cluster.at("/level/note").asString());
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
    }
}
