package io.trireme.deploy.life.raft;

import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.FOLLOWER;
import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.LISTENER;

import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.Work;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.membership.GroupStatus;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A Raft member's state, its part as a follower, and the thread that applies its log. */
final class ModelMember {
    final ModelServer server;
    final RaftGroup group;
    final RaftGroupMemberId id;
    final StateMachine machine;
    final RaftStorage storage;
    final ModelLog log;
    final RaftLog logProxy;
    final RaftServer.Division division =
            Reflection.implement(
                    new ModelDivision(this),
                    RaftServer.Division.class,
                    DivisionInfo.class,
                    RaftClientAsynchronousProtocol.class);
    final ModelElection election = new ModelElection(this);

    RaftPeerRole role;
    long term;
    Optional<RaftPeerId> votedFor;
    Optional<RaftPeerId> leader = Optional.empty();
    Optional<ModelLeader> leading = Optional.empty();
    long applied;
    boolean stopped;

    /** As in Ratis, an index never falls, and outlives its member's removal. */
    private final Map<RaftPeerId, Long> commits = new HashMap<>();

    private boolean installing;

    ModelMember(ModelServer server, RaftGroup group, StateMachine machine) throws IOException {
        this.server = server;
        this.group = group;
        this.machine = machine;
        this.id = RaftGroupMemberId.valueOf(server.getId(), group.getGroupId());
        Path root =
                server.parts.config().dataFolder().resolve("raft/" + group.getGroupId().getUuid());
        this.storage =
                StorageImplUtils.newRaftStorage(
                        root.toFile(),
                        SizeInBytes.ZERO,
                        RaftFiles.exist(root)
                                ? RaftStorage.StartupOption.RECOVER
                                : RaftStorage.StartupOption.FORMAT,
                        RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        storage.initialize();
        this.log =
                new ModelLog(
                        root,
                        Snapshots.newest(root.resolve("sm"))
                                .map(Snapshots::entryOf)
                                .orElse(TermIndex.valueOf(0, -1)),
                        ServerImplUtils.newRaftConfiguration(
                                startingAs(FOLLOWER),
                                startingAs(LISTENER),
                                0,
                                List.of(),
                                List.of()));
        this.logProxy = Reflection.implement(log, RaftLog.class);
        RaftStorageMetadata vote = storage.getMetadataFile().getMetadata();
        this.term = vote.getTerm();
        this.votedFor =
                Optional.ofNullable(vote.getVotedFor()).filter(peer -> !peer.toString().isEmpty());
        this.applied = log.getLastCommittedIndex();
        this.role = votes(self()) ? FOLLOWER : LISTENER;
    }

    private List<RaftPeer> startingAs(RaftPeerRole wanted) {
        return group.getPeers().stream().filter(peer -> peer.getStartupRole() == wanted).toList();
    }

    void start() throws IOException {
        machine.initialize(server.proxy, id.getGroupId(), storage);
        spawn(this::applyCommitted);
        spawn(election::run);
    }

    /** Starts a thread. A failure of the disk in it stops the store. */
    void spawn(Work work) {
        server.process.spawn(() -> {
            try {
                work.run();
            } catch (IOException | UncheckedIOException e) {
                fail(e);
            }
        });
    }

    private void fail(Exception cause) {
        stop();
        machine.event().notifyLogFailed(cause, null);
    }

    void stop() {
        stopped = true;
        leading = Optional.empty();
        try {
            storage.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stopAsRemoved() {
        machine.event().notifyServerShutdown(RoleInfoProto.getDefaultInstance(), false);
        stop();
    }

    RaftPeerId self() {
        return id.getPeerId();
    }

    Optional<RaftPeer> findPeer(RaftPeerId peer) {
        return Optional.ofNullable(log.members().getPeer(peer, FOLLOWER, LISTENER));
    }

    boolean votes(RaftPeerId peer) {
        return log.members().getPeer(peer, FOLLOWER) != null;
    }

    /** During a change, both the old and the new voters need a majority (Raft §6). */
    boolean isQuorum(Predicate<RaftPeerId> agrees) {
        return Stream.of(log.members().getCurrentPeers(), log.members().getPreviousPeers())
                .allMatch(voters ->
                        voters.isEmpty()
                                || voters.stream()
                                                .map(RaftPeer::getId)
                                                .filter(agrees.or(self()::equals))
                                                .count()
                                        > voters.size() / 2);
    }

    RaftRpcRequestProto headTo(RaftPeerId peer) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(self().toByteString())
                .setReplyId(peer.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(id.getGroupId()))
                .build();
    }

    ModelLeader requireLeading() throws NotLeaderException {
        return leading.orElseThrow(this::notLeader);
    }

    NotLeaderException notLeader() {
        return new NotLeaderException(id, null, List.of());
    }

    void noteCommit(RaftPeerId peer, long index) {
        commits.merge(peer, index, Math::max);
    }

    List<CommitInfoProto> commitInfos() {
        noteCommit(self(), log.getLastCommittedIndex());
        return GroupStatus.peers(log.members()).stream()
                .filter(peer -> commits.containsKey(peer.getId()))
                .map(peer -> ProtoUtils.toCommitInfoProto(peer, commits.get(peer.getId())))
                .toList();
    }

    void storeVote(long next, Optional<RaftPeerId> candidate) throws IOException {
        server.process.requireAlive();
        term = next;
        votedFor = candidate;
        storage.getMetadataFile()
                .persist(RaftStorageMetadata.valueOf(next, candidate.orElse(null)));
        server.process.wrote("vote in term " + next);
    }

    void seeTerm(long seen) throws IOException {
        if (seen > term && !stopped) {
            storeVote(seen, Optional.empty());
            follow(Optional.empty());
        }
    }

    void follow(Optional<RaftPeerId> next) {
        Optional<ModelLeader> former = leading;
        leading = Optional.empty();
        role = role == LISTENER ? LISTENER : FOLLOWER;
        election.restartTimer();
        setLeader(next);
        former.ifPresent(ModelLeader::rejectPending);
    }

    void setLeader(Optional<RaftPeerId> next) {
        if (!leader.equals(next)) {
            leader = next;
            machine.event().notifyLeaderChanged(id, next.orElse(null));
        }
    }

    void write(List<LogEntryProto> entries) throws IOException {
        try {
            log.append(entries);
        } catch (IOException e) {
            fail(e);
            throw e;
        }
        if (role == LISTENER && votes(self())) {
            role = FOLLOWER;
        }
    }

    private boolean recognize(RaftRpcRequestProto head, long leaderTerm) throws IOException {
        if (stopped || installing) {
            throw new IOException(self() + " takes no entries now");
        }
        seeTerm(leaderTerm);
        var sender = RaftPeerId.valueOf(head.getRequestorId());
        boolean current = leaderTerm == term && leader.orElse(sender).equals(sender);
        if (current) {
            follow(Optional.of(sender));
        }
        return current;
    }

    AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        var reply = AppendEntriesReplyProto.newBuilder();
        TermIndex previous =
                request.hasPreviousLog()
                        ? TermIndex.valueOf(request.getPreviousLog())
                        : TermIndex.valueOf(0, -1);
        if (!recognize(request.getServerRequest(), request.getLeaderTerm())) {
            reply.setResult(AppendResult.NOT_LEADER);
        } else if (previous.getIndex() >= log.getStartIndex()
                && !previous.equals(log.at(previous.getIndex()))) {
            reply.setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(Math.min(previous.getIndex(), log.getFlushIndex() + 1));
        } else {
            write(request.getEntriesList());
            long matched = previous.getIndex() + request.getEntriesCount();
            log.commit(Math.min(request.getLeaderCommit(), matched));
            request.getCommitInfosList()
                    .forEach(one ->
                            noteCommit(
                                    RaftPeerId.valueOf(one.getServer().getId()),
                                    one.getCommitIndex()));
            reply.setResult(AppendResult.SUCCESS).setNextIndex(matched + 1);
        }
        return reply.setTerm(term).setFollowerCommit(log.getLastCommittedIndex()).build();
    }

    void install(InstallSnapshotRequestProto request) throws IOException {
        TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
        if (!recognize(request.getServerRequest(), request.getLeaderTerm())
                || last.getIndex() <= log.getLastCommittedIndex()) {
            return;
        }
        installing = true;
        try {
            var checkpoints = (Snapshots) machine.getStateMachineStorage();
            Path fresh = Files.createDirectories(checkpoints.begin());
            Files.write(
                    fresh.resolve(ModelRows.FILE),
                    request.getSnapshotChunk().getFileChunks(0).getData().toByteArray());
            checkpoints.finish(fresh, last);
            applied = last.getIndex();
            log.restartAfter(last, request.getLastRaftConfigurationLogEntryProto());
            machine.reinitialize();
        } catch (IOException | UncheckedIOException e) {
            fail(e);
        }
        installing = false;
    }

    private void applyCommitted() throws IOException, InterruptedException {
        while (Scheduler.current()
                        .await(
                                Scheduler.FOREVER,
                                () -> stopped || applied < log.getLastCommittedIndex())
                && !stopped) {
            LogEntryProto entry = log.get(applied + 1);
            if (entry.hasConfigurationEntry()) {
                machine.event().notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
                log.storeMembers(entry);
                machine.event()
                        .notifyConfigurationChanged(
                                entry.getTerm(), entry.getIndex(), entry.getConfigurationEntry());
            } else {
                Message result =
                        machine.applyTransaction(
                                        TransactionContext.newBuilder()
                                                .setServerRole(role)
                                                .setStateMachine(machine)
                                                .setLogEntry(entry)
                                                .build())
                                .join();
                leading.ifPresent(own -> own.answer(entry.getIndex(), result));
            }
            applied = entry.getIndex();
        }
    }
}
