package io.trireme.operations.status;

import io.trireme.operations.status.ServerStatus.LeaseStatus;
import io.trireme.store.ClusterVersion;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** All servers, and the leaders as the best informed of them tells it. */
public record ClusterStatus(
        List<ServerStatus> servers,
        SortedMap<String, LeaseStatus> leaders,
        Availability availability) {

    public ClusterStatus(List<ServerStatus> servers, SortedMap<String, LeaseStatus> leaders) {
        this(servers, leaders, Availability.NONE);
    }

    public static ClusterStatus of(List<ServerStatus> servers) {
        var leaders = new TreeMap<String, LeaseStatus>();
        // A server that lost touch may know only old holders: the newest renewal of all counts.
        for (ServerStatus server : servers) {
            server.leases()
                    .forEach((name, lease) ->
                            leaders.merge(
                                    name,
                                    lease,
                                    (one, other) ->
                                            newerFirst().compare(one, other) <= 0 ? one : other));
        }
        return new ClusterStatus(List.copyOf(servers), leaders);
    }

    private static Comparator<LeaseStatus> newerFirst() {
        return Comparator.comparing(LeaseStatus::renewed).reversed();
    }

    /** Why a server is unhealthy or not ready. */
    public Optional<String> findProblem(ServerStatus server) {
        return findCause(server)
                .or(() -> Optional.of(server.reason()).filter(_ -> !server.ready()));
    }

    /** What a server that has just started still lacks before another one may stop. */
    public Optional<String> findStartProblem(String name) {
        Optional<ServerStatus> server =
                servers.stream().filter(one -> one.name().equals(name)).findFirst();
        if (server.isEmpty()) {
            return Optional.of("it is not a member");
        }
        if (server.get().raft().isEmpty()) {
            return Optional.of("it does not respond yet");
        }
        return findProblem(server.get())
                .or(() ->
                        server.filter(one -> one.raft().get().lag() > ClusterView.LAG_MAX_ENTRIES)
                                .map(_ -> "it is catching up"))
                .or(() ->
                        server.filter(one -> one.health().loading())
                                .map(_ -> "its informers are loading"));
    }

    /** Why the health model finds a server unhealthy. One that is down has a better explanation. */
    Optional<String> findCause(ServerStatus server) {
        return HealthFindings.findCause(server, servers)
                .filter(cause ->
                        server.state() != ServerStatus.State.DOWN
                                || HealthFindings.explainsExit(cause));
    }

    /** Why the leader of one of {@link #leaders} gets no work done. */
    Optional<String> findStall(String component) {
        return servers.stream()
                .filter(server -> server.name().equals(leaders.get(component).holder()))
                .findFirst()
                .flatMap(server -> server.health().findStall(component));
    }

    /**
     * Whether a quorum stands behind this: one of those that answer leads, and has lately heard of
     * a majority.
     */
    public boolean hasQuorum() {
        return raftLeader().isPresent();
    }

    /** The leader that has a quorum; of two, the one with the later term. */
    public Optional<ServerStatus> raftLeader() {
        return servers.stream()
                .filter(server -> server.raft().filter(ClusterStatus::leadsQuorum).isPresent())
                .max(Comparator.comparingLong(server -> server.raft().orElseThrow().term()));
    }

    /** The responding servers: the leader, then the ready ones, then by their Raft term. */
    List<ServerStatus> bestInformedFirst() {
        Optional<ServerStatus> leader = raftLeader();
        return servers.stream()
                .filter(server -> server.raft().isPresent())
                .sorted(
                        Comparator.comparing((ServerStatus server) ->
                                        leader.filter(server::equals).isEmpty())
                                .thenComparing(server -> !server.ready())
                                .thenComparingLong(server -> -server.raft().orElseThrow().term()))
                .toList();
    }

    private static boolean leadsQuorum(ServerStatus.Raft raft) {
        return raft.role().equals("leader")
                && raft.lastContact().compareTo(ClusterView.SILENCE_MAX) <= 0;
    }

    /** False if no leader responded and a server whose state is unknown may be one. */
    public boolean isQuorumKnown() {
        return hasQuorum() || count(ServerStatus.State.UNKNOWN) == 0;
    }

    /** Why Secrets are stored in plaintext, if a server says that they are. */
    Optional<String> secretsUnencrypted() {
        return servers.stream()
                .map(ServerStatus::secretsUnencrypted)
                .filter(reason -> !reason.isEmpty())
                .findFirst();
    }

    long count(ServerStatus.State state) {
        return servers.stream().filter(server -> server.state() == state).count();
    }

    /** Empty if no server responded. */
    public Optional<Integer> clusterVersion() {
        return highest(ServerStatus.Versions::cluster);
    }

    Optional<Integer> newestServerVersion() {
        return highest(ServerStatus.Versions::server);
    }

    private Optional<Integer> highest(Function<ServerStatus.Versions, Integer> field) {
        return servers.stream()
                .flatMap(server -> server.versions().stream())
                .map(field)
                .max(Comparator.naturalOrder());
    }

    /** The responding servers that are older than another one. */
    List<String> olderThanNewest() {
        return olderThan(newestServerVersion().orElse(0));
    }

    /** The responding servers that are older than this build. */
    public List<String> outdated() {
        return olderThan(ClusterVersion.CURRENT.value());
    }

    private List<String> olderThan(int version) {
        return servers.stream()
                .filter(one -> one.versions().filter(own -> own.server() < version).isPresent())
                .map(ServerStatus::name)
                .toList();
    }

    /**
     * When the servers that answered last knew what the cluster as a whole had agreed on: now with
     * a quorum, else the newest sign of a leader.
     *
     * @return empty when none knows of any
     */
    public Optional<Instant> asOf(Instant now) {
        if (hasQuorum()) {
            return Optional.of(now);
        }
        return leaders.values().stream()
                .map(LeaseStatus::renewed)
                .flatMap(renewed -> Times.parse(renewed).stream())
                .max(Comparator.naturalOrder());
    }

    /**
     * The facts in {@code status -o json}.
     *
     * @param now when the servers were asked
     * @param nodes the real nodes of a local cluster
     */
    ObjectNode toJson(Instant now, List<LocalNodeStatus> nodes) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        var list = root.putArray("servers");
        for (ServerStatus server : servers) {
            var one = list.addObject();
            one.put("name", server.name());
            server.pid().ifPresentOrElse(pid -> one.put("pid", pid), () -> one.putNull("pid"));
            one.put("apiAddress", server.apiAddress());
            one.put("ready", server.ready());
            one.put("unhealthy", findCause(server).orElse(null));
            one.put("loading", server.health().loading());
            one.put("state", server.state().label());
            one.put("version", server.versions().map(ServerStatus.Versions::server).orElse(null));
            if (!server.reason().isEmpty()) {
                one.put("reason", server.reason());
            }
            server.raft()
                    .ifPresentOrElse(
                            raft ->
                                    one.put("raftRole", raft.role())
                                            .put("term", raft.term())
                                            .put("appliedIndex", raft.appliedIndex())
                                            .put("lag", raft.lag())
                                            .put("full", raft.full())
                                            .put("revision", raft.revision()),
                            () ->
                                    one.putNull("raftRole")
                                            .putNull("term")
                                            .putNull("appliedIndex")
                                            .putNull("lag")
                                            .putNull("revision"));
        }
        var leads = root.putObject("leaders");
        leaders.forEach((name, lease) ->
                leads.putObject(name)
                        .put("holder", lease.holder())
                        .put("lapsed", lease.lapsed())
                        .put("stalled", findStall(name).orElse(null))
                        .put("since", lease.since())
                        .put("transitions", lease.transitions()));

        root.put("quorum", hasQuorum());
        root.put("quorumKnown", isQuorumKnown());
        root.put("clusterVersion", clusterVersion().orElse(null));
        availability.putInto(root);
        secretsUnencrypted().ifPresent(reason -> root.put("secretsUnencrypted", reason));
        asOf(now)
                .ifPresentOrElse(
                        time -> root.put("asOf", time.toString()), () -> root.putNull("asOf"));
        for (var node : nodes) {
            root.withArrayProperty("nodes")
                    .addObject()
                    .put("name", node.name())
                    .put("address", node.address())
                    .put("initPid", node.init().orElse(null))
                    .put("containerdPid", node.containerd().orElse(null))
                    .put("agentPid", node.agent().orElse(null));
        }
        return root;
    }
}
