package io.trireme.store.ratis;

import static java.util.stream.Collectors.toSet;

import io.trireme.store.Members;
import io.trireme.store.StoreActivity;
import io.trireme.store.StoreStatus;
import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.leader.DivisionChannel;
import io.trireme.store.ratis.leader.DivisionStandings;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.LeaderChannel;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.leader.ServerShutdown;
import io.trireme.store.ratis.leader.Standings;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.membership.Admission;
import io.trireme.store.ratis.membership.GroupAdmin;
import io.trireme.store.ratis.membership.GroupStatus;
import io.trireme.store.ratis.membership.MemberChangeGuard;
import io.trireme.store.ratis.membership.PeerReports;
import io.trireme.store.ratis.membership.PeerVersions;
import io.trireme.store.ratis.membership.ReplicatedMembers;
import io.trireme.store.ratis.metrics.RatisMetrics;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.monitor.HealthMonitor;
import io.trireme.store.ratis.rpc.RaftSettings;
import io.trireme.store.ratis.rpc.RpcParts;
import io.trireme.store.ratis.statemachine.StoreStateMachine;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.watch.HealthFeed;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The Raft server of this process, and what it knows of the group. */
final class RaftMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    private final OwnDivision own;
    private final RaftServer server;
    private final RaftGroupId group;
    private final MemberStart start;
    private final PeerClient peers;
    private final GroupAdmin admin;
    private final ClientId client;
    private final LeaderChannel channel;
    private final Standings standings;
    private final AutoCloseable metrics;
    private final GroupStatus status;
    private final Members members;
    private final Leadership leadership;
    private final PeerVersions versions;
    private final MemberChangeGuard changes;
    private final PeerReports reports;
    private final LeaderHistory history;
    private final HealthMonitor monitor;
    private final AtomicBoolean joining;

    private RaftMember(OwnDivision own, MemberStart start, RpcParts rpc, AutoCloseable metrics) {
        this.own = own;
        this.server = own.server();
        this.group = own.group();
        this.start = start;
        this.metrics = metrics;
        StoreTimeouts timeouts = start.config().timeouts();
        this.status = new GroupStatus(own, rpc.history(), timeouts.electionTimeoutMin().toMillis());
        this.client = ClientId.randomId();
        this.peers = rpc.peers();
        this.admin = new GroupAdmin(server, group, rpc.changes(), rpc.peers(), timeouts.attempt());
        this.channel =
                new DivisionChannel(
                        own,
                        rpc.commits(),
                        rpc.peers(),
                        client,
                        rpc.signal(),
                        timeouts.attempt().toMillis());
        this.standings = new DivisionStandings(own, channel, rpc.peers(), timeouts.attempt());
        this.versions = rpc.versions();
        this.changes = rpc.changes();
        this.reports = rpc.reports();
        this.history = rpc.history();
        this.members = new ReplicatedMembers(admin, channel, status::peers, versions, timeouts);
        this.leadership = new Leadership(own, status, client, rpc.monitor()::excludes);
        this.monitor = rpc.monitor();
        this.joining = rpc.joining();
    }

    /**
     * Starts the server; returns when its log is read. A member with an empty folder that others
     * may know is in no group before {@link #join}.
     *
     * @param stateMachine makes the state machine, given this member's followers, should it lead,
     *     and what to run when the leader or the members change
     */
    static RaftMember start(
            MemberStart start,
            StoreMetrics storeMetrics,
            HistoryGuard histories,
            BiFunction<Followers, Runnable, StoreStateMachine> stateMachine) {
        StoreConfig config = start.config();
        DataFolder folder = start.folder();
        RaftGroup group = start.group();
        RpcParts rpc =
                RpcParts.of(
                        config,
                        storeMetrics,
                        () -> folder.clusterVersion().orOldest(),
                        folder.record().isFounder(),
                        histories);
        AutoCloseable metrics = RatisMetrics.attach(config.self(), storeMetrics);
        Runnable changed =
                () -> {
                    rpc.signal().signal();
                    rpc.history().changed();
                };
        RaftServer server = null;
        try {
            histories.checkBeforeStart(rpc.peers(), group.getPeers());
            RaftFiles.prepare(start.log());
            server =
                    RaftServer.newBuilder()
                            .setServerId(RaftPeerId.valueOf(config.self()))
                            .setGroup(start.waits() ? null : group)
                            .setProperties(RaftSettings.properties(config, folder))
                            .setParameters(rpc.parameters())
                            .setOption(
                                    start.hasLog()
                                            ? RaftStorage.StartupOption.RECOVER
                                            : RaftStorage.StartupOption.FORMAT)
                            .setStateMachine(stateMachine.apply(rpc.followers(), changed))
                            .build();
            server.start();
            if (!start.hasLog() && !start.waits()) {
                start.takePart();
            }
            if (start.awaitsOperator()) {
                LOG.atInfo()
                        .addKeyValue("member", config.self())
                        .log("waiting to join; add this member with `trireme store member add`");
            }
            var own = new OwnDivision(server, group, !start.waits());
            rpc.leaderLoss().watch(own);
            return new RaftMember(own, start, rpc, metrics);
        } catch (IOException | RuntimeException | InterruptedException e) {
            Closing.after(e, server);
            Closing.after(e, rpc.peers());
            Closing.after(e, metrics);
            throw StartFailure.explain(config, folder, e);
        }
    }

    /** For a member that is in no group yet: who asks whether it may be. */
    Optional<Admission> admission() {
        return start.waits()
                ? Optional.of(
                        new Admission(
                                start.config().self(), start.enrollment(), start.group(), admin))
                : Optional.empty();
    }

    /** From now on, this member is in its group, with an empty log. */
    void join() throws IOException {
        joining.set(true);
        try {
            RaftClientReply reply =
                    server.groupManagement(
                            GroupManagementRequest.newAdd(
                                    client,
                                    server.getId(),
                                    CallId.getAndIncrement(),
                                    start.group()));
            if (!reply.isSuccess()) {
                throw StartFailure.explain(start.config(), start.folder(), reply.getException());
            }
            start.takePart();
            own.joined();
            channel.signal().signal();
            LOG.atInfo().addKeyValue("member", server.getId()).log("Raft member started");
        } catch (IOException | UncheckedIOException e) {
            throw StartFailure.explain(start.config(), start.folder(), e);
        } finally {
            joining.set(false);
        }
    }

    RaftServer.Division division() throws IOException {
        return own.get();
    }

    long lowestMatchIndex() throws IOException {
        return status.lowestMatchIndex();
    }

    PeerTls tls() {
        return peers.tls();
    }

    Leadership leadership() {
        return leadership;
    }

    PeerVersions versions() {
        return versions;
    }

    PeerReports reports() {
        return reports;
    }

    LeaderHistory history() {
        return history;
    }

    void monitorHealth(Consumer<Throwable> onFault) {
        monitor.start(own, onFault);
    }

    HealthFeed health() {
        return monitor.feed();
    }

    MemberChangeGuard changes() {
        return changes;
    }

    List<StoreActivity> activities() {
        var activities = new ArrayList<StoreActivity>();
        try {
            RaftServer.Division division = own.get();
            // A joint configuration may be an earlier leader's.
            if (changes.isBusy() || !division.getRaftConf().getPreviousPeers().isEmpty()) {
                activities.add(StoreActivity.MEMBERSHIP_CHANGE);
            }
            if (division.getStateMachine().getStateMachineStorage() instanceof Snapshots snapshots
                    && snapshots.isSending()) {
                activities.add(StoreActivity.SNAPSHOT_TRANSFER);
            }
        } catch (IOException e) {
            LOG.debug("the member is starting or stopping", e);
        }
        return activities;
    }

    LeaderChannel channel() {
        return channel;
    }

    Standings standings() {
        return standings;
    }

    /** Uses the call of linearizable reads, which every release serves. */
    CompletableFuture<Void> ping(String id) {
        return standings.ask(id).thenRun(() -> {});
    }

    StoreStatus status(
            StoreConfig config,
            long applied,
            StateHead head,
            long sizeBytes,
            Optional<String> fault,
            boolean closed) {
        return status.of(config.self(), applied, head, sizeBytes, fault, closed);
    }

    /** Who counts for a majority. */
    Set<String> voters() {
        return members.all().stream()
                .filter(one -> !one.learner())
                .map(Members.Member::id)
                .collect(toSet());
    }

    /** Members and how they are changed. */
    List<RaftPeer> raftPeers() {
        return status.peers();
    }

    Members members() {
        return members;
    }

    @Override
    public void close() {
        monitor.close();
        reports.close();
        peers.close();
        Closing.logged(() -> ServerShutdown.close(own));
        Closing.logged(metrics);
    }
}
