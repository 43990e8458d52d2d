package io.trireme.store.ratis.leader;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a member whether it would vote for this one, which changes nothing (Raft thesis §9.6). Who
 * answers takes part in the group, and tells how far its log reaches.
 */
public record PreVote(OwnDivision own) {

    /**
     * The member's last entry, whatever it thinks of the vote. Fails soon if the member is stopping
     * or its process has ended; one that is silent may never answer.
     *
     * @throws IOException if this member is stopping
     */
    public CompletableFuture<TermIndex> ask(RaftPeerId member) throws IOException {
        RaftServer.Division division = own.get();
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(own.requestHead(own.server().getId(), member))
                        .setCandidateTerm(division.getInfo().getCurrentTerm())
                        .setCandidateLastEntry(lastEntry(division).toProto())
                        .setPreVote(true)
                        .build();
        var answer = new CompletableFuture<TermIndex>();
        Thread.ofVirtual()
                .name("store-" + own.server().getId() + "-asks-" + member)
                .start(() -> {
                    try {
                        answer.complete(
                                lastEntry(own.server().getServerRpc().requestVote(request)));
                    } catch (IOException | RuntimeException e) {
                        answer.completeExceptionally(e);
                    }
                });
        return answer;
    }

    static TermIndex lastEntry(RaftServer.Division division) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? TermIndex.INITIAL_VALUE : last;
    }

    private static TermIndex lastEntry(RequestVoteReplyProto reply) {
        return reply.hasLastEntry()
                ? TermIndex.valueOf(reply.getLastEntry())
                : TermIndex.INITIAL_VALUE;
    }
}
