package io.trireme.operations.status;

import io.trireme.operations.status.ServerStatus.LeaseStatus;
import io.trireme.store.ClusterVersion;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The responses that this machine got from a cluster. Every judgement is read from {@code cluster}.
 *
 * @param servers each as it sees itself
 * @param cluster one server's {@code /trireme/v1/cluster}; a missing node if none has sent it
 * @param failure why a responding server has not sent it; otherwise empty
 */
public record ClusterStatus(List<ServerStatus> servers, JsonNode cluster, String failure) {
    static ClusterStatus of(List<ServerStatus> servers) {
        return new ClusterStatus(List.copyOf(servers), MissingNode.getInstance(), "");
    }

    /** The Leases. A server that is cut off may know only old holders, so the newest counts. */
    public SortedMap<String, LeaseStatus> leaders() {
        var leaders = new TreeMap<String, LeaseStatus>();
        var newest = BinaryOperator.maxBy(Comparator.comparing(LeaseStatus::renewed));
        for (ServerStatus server : servers) {
            server.leases().forEach((name, lease) -> leaders.merge(name, lease, newest));
        }
        return leaders;
    }

    /** A server's entry in the document; a missing node if it has none. */
    JsonNode member(String name) {
        return entry("servers", "name", name);
    }

    JsonNode entry(String list, String key, String value) {
        return cluster.path(list)
                .valueStream()
                .filter(one -> one.path(key).asString("").equals(value))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** What a server that has just started still lacks before another one may stop. */
    public Optional<String> findStartProblem(String name) {
        // The document may still have the report of the server's previous process.
        if (servers.stream().anyMatch(one -> one.name().equals(name) && one.raft().isEmpty())) {
            return Optional.of("it does not respond yet");
        }
        JsonNode member = member(name);
        if (member.isMissingNode()) {
            return Optional.of(failure.isEmpty() ? "it is not a member" : failure);
        }
        if (member.hasNonNull("unhealthy")) {
            return text(member.path("unhealthy"));
        }
        if (!member.path("ready").asBoolean(false)) {
            return Optional.of(member.path("reason").asString(""));
        }
        if (member.path("lag").asLong(0) > ClusterView.LAG_MAX_ENTRIES) {
            return Optional.of("it is catching up");
        }
        return Optional.of("its informers are loading")
                .filter(_ -> member.path("loading").asBoolean(false));
    }

    /** Whether a responding server leads, and has recently heard from a majority. */
    public boolean hasQuorum() {
        return raftLeader().isPresent();
    }

    /**
     * Whether the reporting server has a quorum, whose leader may be out of this machine's reach.
     */
    public boolean reportsQuorum() {
        return cluster.at("/quorum/available").asBoolean(false);
    }

    /** Whether the reporting server cannot reach the servers that did not respond here either. */
    public boolean confirmsLosses() {
        return servers.stream()
                .allMatch(one ->
                        one.raft().isPresent()
                                || !member(one.name()).path("reachable").asBoolean(true));
    }

    /** The leader that has a quorum; of two, the one with the later term. */
    public Optional<ServerStatus> raftLeader() {
        return servers.stream()
                .filter(server -> server.raft().filter(ClusterStatus::leadsQuorum).isPresent())
                .max(Comparator.comparingLong(server -> server.raft().orElseThrow().term()));
    }

    /** The responding servers: the leader, then the ready ones, then by their Raft term. */
    List<ServerStatus> bestInformedFirst() {
        Optional<String> leader = raftLeader().map(ServerStatus::name);
        return servers.stream()
                .filter(server -> server.raft().isPresent())
                .sorted(
                        Comparator.comparing((ServerStatus server) ->
                                        leader.filter(server.name()::equals).isEmpty())
                                .thenComparing(server -> !server.ready())
                                .thenComparingLong(server -> -server.raft().orElseThrow().term()))
                .toList();
    }

    private static boolean leadsQuorum(ServerStatus.Raft raft) {
        return raft.role().equals("leader")
                && raft.lastContact().compareTo(ClusterView.SILENCE_MAX) <= 0;
    }

    /** Why Secrets are stored in plaintext, if a server says that they are. */
    Optional<String> secretsUnencrypted() {
        return servers.stream()
                .map(ServerStatus::secretsUnencrypted)
                .filter(reason -> !reason.isEmpty())
                .findFirst();
    }

    boolean has(ServerStatus.State state) {
        return servers.stream().anyMatch(server -> server.state() == state);
    }

    /** The highest versions that the responding servers report. */
    Optional<ServerStatus.Versions> versions() {
        return servers.stream()
                .flatMap(server -> server.versions().stream())
                .reduce((one, other) ->
                        new ServerStatus.Versions(
                                Math.max(one.server(), other.server()),
                                Math.max(one.cluster(), other.cluster())));
    }

    /** The responding servers that are older than this build. */
    public List<String> outdated() {
        return olderThan(ClusterVersion.CURRENT.value());
    }

    List<String> olderThan(int version) {
        return servers.stream()
                .filter(one -> one.versions().filter(own -> own.server() < version).isPresent())
                .map(ServerStatus::name)
                .toList();
    }

    /** The last time at which the cluster is known to have had a quorum. */
    public Optional<Instant> asOf(Instant now) {
        if (hasQuorum()) {
            return Optional.of(now);
        }
        return leaders().values().stream()
                .flatMap(lease -> Times.parse(lease.renewed()).stream())
                .max(Comparator.naturalOrder());
    }

    boolean reports(String problemId) {
        return !entry("problems", "id", problemId).isMissingNode();
    }

    /** What the next HA level needs. */
    Optional<String> nextLevel() {
        return text(cluster.at("/level/next"));
    }

    Optional<JsonNode> offSite() {
        return Optional.of(cluster.at("/backup/offSite"))
                .filter(copy -> copy.path("enabled").asBoolean(false));
    }

    /** Whether the first backup or a running server's readiness is still to come. */
    boolean isStarting() {
        boolean backupPending =
                cluster.at("/backup/scheduled").asBoolean(false)
                        && !cluster.path("backup").hasNonNull("last")
                        && !reports("backup-failed");
        return backupPending
                || cluster.path("servers")
                        .valueStream()
                        .filter(one -> one.path("reachable").asBoolean(false))
                        .anyMatch(one ->
                                !one.path("ready").asBoolean(false) || one.hasNonNull("unhealthy"));
    }

    static Optional<String> text(JsonNode value) {
        return Optional.of(value).filter(JsonNode::isString).map(JsonNode::asString);
    }
}
