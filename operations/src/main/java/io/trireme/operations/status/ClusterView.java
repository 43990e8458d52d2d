package io.trireme.operations.status;

import io.trireme.config.report.ServerReports;
import io.trireme.store.StoreStatus;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The whole cluster as one server knows it at one moment, and what follows from that. Pure.
 *
 * @param nanos the same moment on the monotonic clock
 * @param contactAge the time since the last contact with a quorum; empty if there was none
 * @param servers all members, this one included
 */
record ClusterView(
        Instant time,
        long nanos,
        StoreStatus store,
        Optional<Duration> contactAge,
        List<ServerView> servers,
        List<LeaseView> leases) {
    /** Above an election, and above what a busy machine keeps a member waiting. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    /** As for the promotion of a learner. */
    static final long LAG_MAX_ENTRIES = 200;

    /** Several heartbeats: contact as recent as this proves a quorum by itself. */
    private static final Duration RECENT = Duration.ofSeconds(1);

    String self() {
        return store.self();
    }

    Optional<ServerView> find(String name) {
        return servers.stream().filter(server -> server.name().equals(name)).findFirst();
    }

    int voters() {
        return (int) servers.stream().filter(ServerView::votes).count();
    }

    int needed() {
        return voters() / 2 + 1;
    }

    /** The voters that are not known to be unreachable. */
    int responsiveVoters() {
        return (int)
                servers.stream()
                        .filter(server -> server.votes() && !server.isUnreachable())
                        .count();
    }

    /** True during an election too, as long as a majority responds and it does not drag on. */
    boolean hasQuorum() {
        Duration limit = responsiveVoters() >= needed() ? SILENCE_MAX : RECENT;
        return store.role() != StoreStatus.Role.STOPPED
                && contactAge.filter(age -> age.compareTo(limit) <= 0).isPresent();
    }

    /** The Raft leader, unless this server knows that it is gone or has no quorum. */
    Optional<ServerView> leader() {
        return store.leader()
                .flatMap(this::find)
                .filter(leader -> hasQuorum() && leader.contact() != ServerView.Contact.REFUSED);
    }

    /** This server's own knowledge of the leader is newer than any report. */
    String role(ServerView server) {
        if (!server.isReachable()) {
            return "unknown";
        }
        if (!server.votes()) {
            return "learner";
        }
        var raft = server.raft().orElseThrow();
        if (raft.term() >= store.term() && !(raft.term() == store.term() && isLeader(server))) {
            return raft.role();
        }
        return isLeader(server) ? "leader" : raft.leads() ? "unknown" : raft.role();
    }

    private boolean isLeader(ServerView server) {
        return !server.name().equals(self())
                && store.leader().filter(server.name()::equals).isPresent();
    }

    Optional<Long> term(ServerView server) {
        return server.raft()
                .map(raft ->
                        server.isReachable() && isLeader(server)
                                ? Math.max(raft.term(), store.term())
                                : raft.term());
    }

    /**
     * The number of log entries that a member is behind. Reports are from different moments, so the
     * leader's is compared with its own record of the member where it has one.
     */
    Optional<Long> lag(ServerView server) {
        Optional<ServerReport.Raft> furthest =
                reachable()
                        .flatMap(one -> one.raft().stream())
                        .max(
                                Comparator.comparingLong(ServerReport.Raft::term)
                                        .thenComparing(ServerReport.Raft::leads)
                                        .thenComparingLong(ServerReport.Raft::index));
        return server.raft()
                .flatMap(own ->
                        furthest.map(best -> {
                            long reached =
                                    Math.max(
                                            own.index(),
                                            best.matches().getOrDefault(server.name(), 0L));
                            return Math.max(own.lag(), best.index() - reached);
                        }));
    }

    Stream<ServerView> reachable() {
        return servers.stream().filter(ServerView::isReachable);
    }

    ServerReports reports() {
        var reports = new TreeMap<String, JsonNode>();
        for (ServerView server : servers) {
            server.details()
                    .ifPresent(one -> reports.put(server.name(), ReportExchange.toTree(one)));
        }
        return new ServerReports(
                time,
                reports,
                reachable().map(ServerView::name).collect(Collectors.toSet()),
                (int) servers.stream().filter(ServerView::votes).count());
    }

    /**
     * Returns why a member is unhealthy. Its own finding is the most exact. That of another server
     * counts only if that one is ready and healthy: to a server that is cut off, all others look
     * unhealthy.
     */
    Optional<String> findCause(ServerView server) {
        Stream<ServerView> witnesses =
                servers.stream()
                        .filter(other ->
                                other.ready() && other.health().findCause(other.name()).isEmpty());
        return Stream.concat(Stream.of(server), witnesses)
                .flatMap(one -> one.health().findCause(server.name()).stream())
                .findFirst();
    }

    /** Why the holder of a Lease gets no work done. */
    Optional<String> findStall(LeaseView lease) {
        return lease.holder()
                .flatMap(this::find)
                .flatMap(holder -> holder.health().findStall(lease.role()));
    }

    /** Whether a member could carry the cluster: ready, making progress and caught up. */
    boolean isHealthy(ServerView server) {
        return server.ready()
                && findCause(server).isEmpty()
                && lag(server).orElse(0L) <= LAG_MAX_ENTRIES;
    }

    int healthyVoters() {
        return (int) servers.stream().filter(server -> server.votes() && isHealthy(server)).count();
    }

    int failuresTolerated() {
        return hasQuorum() ? Math.max(0, healthyVoters() - needed()) : 0;
    }

    /** A value that changes when a watcher must get a new document at once. */
    List<Object> outline() {
        return List.of(
                hasQuorum(),
                store.leader(),
                store.term(),
                servers.stream()
                        .map(server ->
                                List.<Object>of(
                                        server.member(),
                                        server.contact(),
                                        role(server),
                                        isHealthy(server)))
                        .toList(),
                leases.stream()
                        .map(lease ->
                                List.<Object>of(lease.holder(), lease.token(), lease.isLapsed()))
                        .toList());
    }
}
