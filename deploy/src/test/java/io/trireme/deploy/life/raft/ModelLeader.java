package io.trireme.deploy.life.raft;

import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.store.ratis.membership.GroupStatus;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One term of a leader: its commits, membership changes and transfer. */
final class ModelLeader {
    private final Scheduler scheduler = Scheduler.current();
    private final ModelMember member;
    private final ModelLog log;
    private final long firstIndex;
    private final Map<RaftPeerId, ModelAppender> appenders = new LinkedHashMap<>();
    private final Map<Long, Pending> pending = new TreeMap<>();

    /** The servers that copy the log before they become members. */
    private List<RaftPeer> staged = List.of();

    private boolean transferring;

    private record Pending(
            RaftClientReply.Builder reply, CompletableFuture<RaftClientReply> result) {}

    ModelLeader(ModelMember member) {
        this.member = member;
        this.log = member.log;
        this.firstIndex = log.getFlushIndex() + 1;
    }

    void start() throws IOException {
        scheduler.trace(member.self() + " leads term " + member.term);
        member.role = RaftPeerRole.LEADER;
        member.leading = Optional.of(this);
        member.setLeader(Optional.of(member.self()));
        append(LogProtoUtils.toRaftConfigurationProtoBuilder(log.members()));
    }

    private boolean isOver() {
        return !equals(member.leading.orElse(null));
    }

    boolean isReady() {
        return member.applied >= firstIndex;
    }

    private boolean isStable() {
        return log.members().getPreviousPeers().isEmpty()
                && log.members().getLogEntryIndex() <= log.getLastCommittedIndex();
    }

    boolean hasRemoved(RaftPeerId peer) {
        return isStable() && !appenders.containsKey(peer);
    }

    Stream<ModelAppender> appenders() {
        return appenders.values().stream();
    }

    boolean uses(RaftPeerId peer, ModelAppender appender) {
        return !isOver() && appender.equals(appenders.get(peer));
    }

    CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        if (!isReady() || transferring) {
            throw new LeaderNotReadyException(member.id);
        }
        var result = new CompletableFuture<RaftClientReply>();
        pending.put(
                log.getFlushIndex() + 1,
                new Pending(RaftClientReply.newBuilder().setRequest(request), result));
        append(
                LogEntryProto.newBuilder()
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder()
                                        .setLogData(request.getMessage().getContent())));
        return result;
    }

    private void append(RaftConfigurationProto.Builder members) throws IOException {
        append(LogEntryProto.newBuilder().setConfigurationEntry(members));
    }

    private void append(LogEntryProto.Builder entry) throws IOException {
        member.write(List.of(entry.setTerm(member.term).setIndex(log.getFlushIndex() + 1).build()));
        if (entry.hasConfigurationEntry()) {
            updateAppenders();
        }
        advance();
    }

    void answer(long index, Message result) {
        Optional.ofNullable(pending.remove(index))
                .ifPresent(one ->
                        one.result.complete(
                                one.reply
                                        .setSuccess()
                                        .setMessage(result)
                                        .setLogIndex(index)
                                        .build()));
    }

    void rejectPending() {
        pending.values()
                .forEach(one ->
                        one.result.complete(one.reply.setException(member.notLeader()).build()));
    }

    private void updateAppenders() {
        List<RaftPeer> peers =
                Stream.concat(GroupStatus.peers(log.members()).stream(), staged.stream())
                        .filter(peer -> !peer.getId().equals(member.self()))
                        .toList();
        appenders.keySet().retainAll(peers.stream().map(RaftPeer::getId).toList());
        for (RaftPeer peer : peers) {
            if (!appenders.containsKey(peer.getId())) {
                var appender = new ModelAppender(member, this, peer);
                appenders.put(peer.getId(), appender);
                member.spawn(appender::run);
            }
        }
    }

    private Predicate<RaftPeerId> holds(long index) {
        return peer -> appenders.containsKey(peer) && appenders.get(peer).matchIndex() >= index;
    }

    /** Commits what a quorum has, and leaves a joint configuration that is committed. */
    void advance() throws IOException {
        for (long index = Math.max(firstIndex, log.getLastCommittedIndex() + 1);
                index <= log.getFlushIndex() && member.isQuorum(holds(index));
                index++) {
            log.commit(index);
        }
        if (!isStable() && log.members().getLogEntryIndex() <= log.getLastCommittedIndex()) {
            scheduler.trace(
                    member.self()
                            + " changes the members to "
                            + GroupStatus.peers(log.members()).stream()
                                    .filter(peer ->
                                            log.members()
                                                    .getCurrentPeers(peer.getStartupRole())
                                                    .contains(peer))
                                    .map(peer -> peer + " " + peer.getStartupRole())
                                    .toList());
            append(
                    LogProtoUtils.toRaftConfigurationProtoBuilder(log.members())
                            .clearOldPeers()
                            .clearOldListeners());
        }
    }

    void changeMembers(SetConfigurationRequest.Arguments change) throws IOException {
        if (!isReady() || !isStable() || transferring) {
            throw new ReconfigurationInProgressException("the leader is busy");
        }
        List<RaftPeer> voters = change.getPeersInNewConf(RaftPeerRole.FOLLOWER);
        List<RaftPeer> learners = change.getPeersInNewConf(RaftPeerRole.LISTENER);
        stage(
                Stream.concat(voters.stream(), learners.stream())
                        .filter(peer -> member.findPeer(peer.getId()).isEmpty())
                        .toList());
        var old = LogProtoUtils.toRaftConfigurationProtoBuilder(log.members());
        append(
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(voters))
                        .addAllListeners(ProtoUtils.toRaftPeerProtos(learners))
                        .addAllOldPeers(old.getPeersList())
                        .addAllOldListeners(old.getListenersList()));
        scheduler.park(Scheduler.FOREVER, () -> isOver() || isStable());
        requireCurrent();
    }

    private void stage(List<RaftPeer> joining) throws IOException {
        staged = joining;
        updateAppenders();
        Predicate<RaftPeerId> caughtUp = holds(log.getFlushIndex());
        boolean copied =
                scheduler.park(
                        member.server.parts.config().timeouts().request().multipliedBy(3),
                        () -> isOver() || joining.stream().map(RaftPeer::getId).allMatch(caughtUp));
        staged = List.of();
        requireCurrent();
        if (!copied) {
            updateAppenders();
            throw new ReconfigurationTimeoutException(joining + " did not catch up");
        }
    }

    /** Without a successor it steps down. */
    boolean transfer(Optional<RaftPeerId> successor, Duration limit) throws IOException {
        if (successor.isEmpty()) {
            member.follow(Optional.empty());
            return true;
        }
        transferring = true;
        try {
            if (!isStable()
                    || !scheduler.park(
                            limit, () -> holds(log.getFlushIndex()).test(successor.get()))) {
                return false;
            }
            requireCurrent();
            member.server.rpc.startLeaderElection(
                    StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(member.headTo(successor.get()))
                            .build());
            return scheduler.park(limit, () -> member.leader.equals(successor));
        } finally {
            transferring = false;
        }
    }

    private void requireCurrent() throws NotLeaderException {
        if (isOver()) {
            throw member.notLeader();
        }
    }
}
