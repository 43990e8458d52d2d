package io.trireme.deploy.life.raft;

import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.membership.GroupStatus;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * A member's elections with pre-votes. As in Ratis, a candidate learns from them that it was
 * removed.
 */
final class ModelElection {
    private final ModelMember member;
    private final Scheduler scheduler = Scheduler.current();
    private long heardNanos = scheduler.nanos();
    private boolean paused;
    private boolean forced;

    ModelElection(ModelMember member) {
        this.member = member;
    }

    void restartTimer() {
        heardNanos = scheduler.nanos();
    }

    void setPaused(boolean next) {
        paused = next;
    }

    void force() {
        forced = true;
    }

    private StoreTimeouts timeouts() {
        return member.server.parts.config().timeouts();
    }

    void run() throws IOException {
        while (!member.stopped) {
            long timeout =
                    scheduler
                            .random()
                            .nextLong(
                                    timeouts().electionTimeoutMin().toNanos(),
                                    timeouts().electionTimeoutMax().toNanos());
            boolean transfer = scheduler.park(Duration.ofNanos(timeout), () -> forced);
            forced = false;
            if (!member.stopped
                    && !paused
                    && member.leading.isEmpty()
                    && member.role != RaftPeerRole.LISTENER
                    && (transfer || scheduler.nanos() - heardNanos >= timeout)) {
                stand(transfer);
            }
        }
    }

    private void stand(boolean transfer) throws IOException {
        if (!isCurrentVoter(member.self())) {
            member.stopAsRemoved();
            return;
        }
        member.role = RaftPeerRole.CANDIDATE;
        member.setLeader(Optional.empty());
        if (transfer || wins(RequestVoteRequestProto.newBuilder().setPreVote(true))) {
            member.storeVote(member.term + 1, Optional.of(member.self()));
            if (wins(RequestVoteRequestProto.newBuilder())) {
                new ModelLeader(member).start();
            }
        }
    }

    private boolean isCurrentVoter(RaftPeerId id) {
        return member.log.members().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(id));
    }

    private boolean wins(RequestVoteRequestProto.Builder request) throws IOException {
        request.setCandidateTerm(member.term).setCandidateLastEntry(member.log.last().toProto());
        var replies = new LinkedHashMap<RaftPeerId, RequestVoteReplyProto>();
        var calls = new ArrayList<Future<?>>();
        for (RaftPeer peer : GroupStatus.peers(member.log.members())) {
            if (member.votes(peer.getId()) && !peer.getId().equals(member.self())) {
                var addressed = request.setServerRequest(member.headTo(peer.getId())).build();
                calls.add(
                        member.server.process.submit(() ->
                                replies.put(
                                        peer.getId(), member.server.rpc.requestVote(addressed))));
            }
        }
        Predicate<RaftPeerId> granted =
                peer ->
                        replies.containsKey(peer)
                                && replies.get(peer).getServerReply().getSuccess();
        scheduler.park(
                timeouts().electionTimeoutMin(),
                () -> calls.stream().allMatch(Future::isDone) || member.isQuorum(granted));
        for (RequestVoteReplyProto reply : List.copyOf(replies.values())) {
            if (reply.getShouldShutdown() && !member.stopped) {
                member.stopAsRemoved();
            }
            member.seeTerm(reply.getTerm());
        }
        return !member.stopped && member.role == RaftPeerRole.CANDIDATE && member.isQuorum(granted);
    }

    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        TermIndex last = TermIndex.valueOf(request.getCandidateLastEntry());
        boolean granted =
                isCurrentVoter(candidate)
                        && member.role != RaftPeerRole.LISTENER
                        && last.compareTo(member.log.last()) >= 0;
        if (request.getPreVote()) {
            granted &=
                    member.leading.isEmpty()
                            && (member.leader.isEmpty()
                                    || scheduler.nanos() - heardNanos
                                            >= timeouts().electionTimeoutMin().toNanos());
        } else if (isCurrentVoter(candidate)) {
            member.seeTerm(request.getCandidateTerm());
            granted &=
                    request.getCandidateTerm() == member.term
                            && member.votedFor.orElse(candidate).equals(candidate);
            if (granted) {
                member.storeVote(member.term, Optional.of(candidate));
                restartTimer();
            }
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                .setTerm(member.term)
                .setLastEntry(member.log.last().toProto())
                .setShouldShutdown(
                        member.leading.filter(own -> own.hasRemoved(candidate)).isPresent()
                                && last.getIndex() < member.log.members().getLogEntryIndex())
                .build();
    }
}
