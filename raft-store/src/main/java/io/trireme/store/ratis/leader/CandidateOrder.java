package io.trireme.store.ratis.leader;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * The other followers of a lost leader, any of which may stand for election. Nobody votes for whose
 * log lacks an entry of its own (Raft §5.4.1), and an election in vain takes the others their turn:
 * it begins a term in which they must ask anew. So the longest log goes first.
 */
record CandidateOrder(OwnDivision own) {
    /**
     * Until a majority answers no election can be won, so this wait costs nothing. It may be long:
     * two followers often have no connection yet.
     */
    private static final long MAJORITY_MILLIS = 1_000;

    /** Who has not answered so long after a majority counts as if its log were this member's. */
    private static final long PATIENCE_MILLIS = 100;

    /**
     * How many of them should stand before this member.
     *
     * @throws IOException if this member is stopping
     */
    int ahead(RaftPeerId lost) throws IOException, InterruptedException {
        RaftServer.Division division = own.get();
        TermIndex last = PreVote.lastEntry(division);
        Map<String, CompletableFuture<TermIndex>> answers = new TreeMap<>();
        for (RaftPeer member : division.getRaftConf().getAllPeers()) {
            RaftPeerId id = member.getId();
            if (!id.equals(lost) && !id.equals(own.server().getId())) {
                // Who cannot be reached cannot be elected either.
                answers.put(
                        id.toString(),
                        new PreVote(own).ask(id).exceptionally(_ -> TermIndex.INITIAL_VALUE));
            }
        }
        return ahead(own.server().getId().toString(), last, answers, MAJORITY_MILLIS);
    }

    /**
     * @param answers the last entry of each member but this one and the lost leader
     */
    static int ahead(
            String self,
            TermIndex last,
            Map<String, CompletableFuture<TermIndex>> answers,
            long majorityMillis)
            throws InterruptedException {
        int members = answers.size() + 2;
        var majority = new CountDownLatch(Math.min(members / 2, answers.size()));
        for (CompletableFuture<TermIndex> answer : answers.values()) {
            var _ = answer.thenRun(majority::countDown);
        }
        var _ = majority.await(majorityMillis, MILLISECONDS);
        int ahead = 0;
        for (var answer : answers.entrySet()) {
            TermIndex its =
                    answer.getValue().completeOnTimeout(last, PATIENCE_MILLIS, MILLISECONDS).join();
            ahead += isAhead(answer.getKey(), its, self, last) ? 1 : 0;
        }
        return ahead;
    }

    /** Of two with equal logs the smaller id goes first, so that they do not split the votes. */
    static boolean isAhead(String rival, TermIndex its, String self, TermIndex last) {
        int order = its.compareTo(last);
        return order > 0 || (order == 0 && rival.compareTo(self) < 0);
    }
}
