package io.trireme.store.ratis;

import static java.util.stream.Collectors.toSet;

import io.trireme.store.Members;
import io.trireme.store.StoreActivity;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.leader.DivisionChannel;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.leader.ServerShutdown;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.membership.Admission;
import io.trireme.store.ratis.membership.GroupAdmin;
import io.trireme.store.ratis.membership.GroupStatus;
import io.trireme.store.ratis.membership.ReplicatedMembers;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.rpc.RaftSettings;
import io.trireme.store.ratis.rpc.RpcParts;
import io.trireme.store.ratis.statemachine.StoreStateMachine;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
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
import java.util.function.BiFunction;

/** The Raft server of this process, and what it knows of the group. */
final class RaftMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    private final OwnDivision own;
    private final RaftServer server;

    private final MemberStart start;
    private final RpcParts rpc;
    private final GroupAdmin admin;
    private final ClientId client = ClientId.randomId();
    private final DivisionChannel channel;
    private final GroupStatus status;
    private final Members members;
    private final Leadership leadership;

    private RaftMember(OwnDivision own, MemberStart start, RpcParts rpc) {
        this.own = own;
        this.server = own.server();
        this.start = start;
        this.rpc = rpc;
        StoreTimeouts timeouts = start.config().timeouts();
        this.status = new GroupStatus(own, rpc.history(), timeouts.electionTimeoutMin().toMillis());
        this.admin =
                new GroupAdmin(server, own.group(), rpc.changes(), rpc.peers(), timeouts.attempt());
        this.channel =
                new DivisionChannel(
                        own, rpc.commits(), rpc.peers(), rpc.signal(), client, timeouts);
        this.members =
                new ReplicatedMembers(
                        admin, channel, status::peers, rpc.versions(), timeouts, false);
        this.leadership = new Leadership(own, status, client, rpc.monitor()::excludes);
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
            return new RaftMember(own, start, rpc);
        } catch (IOException | RuntimeException | InterruptedException e) {
            Closing.after(e, server);
            Closing.after(e, rpc.peers());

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
        rpc.joining().set(true);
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
            rpc.joining().set(false);
        }
    }

    OwnDivision own() {
        return own;
    }

    GroupStatus status() {
        return status;
    }

    RpcParts rpc() {
        return rpc;
    }

    Leadership leadership() {
        return leadership;
    }

    List<StoreActivity> activities() {
        var activities = new ArrayList<StoreActivity>();
        try {
            RaftServer.Division division = own.get();
            // A joint configuration may be an earlier leader's.
            if (rpc.changes().isBusy() || !division.getRaftConf().getPreviousPeers().isEmpty()) {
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

    DivisionChannel channel() {
        return channel;
    }

    /** Who counts for a majority. */
    Set<String> voters() {
        return members.all().stream()
                .filter(one -> !one.learner())
                .map(Members.Member::id)
                .collect(toSet());
    }

    Members members() {
        return members;
    }

    @Override
    public void close() {
        rpc.monitor().close();
        rpc.reports().close();
        rpc.peers().close();
        Closing.logged(() -> ServerShutdown.close(own));
    }
}
