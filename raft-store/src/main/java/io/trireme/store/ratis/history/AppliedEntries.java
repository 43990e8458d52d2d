package io.trireme.store.ratis.history;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * A follower's check of Leader Completeness (Raft §5.4.3), which holds only while no majority loses
 * its log. It needs no help from the leader.
 */
public final class AppliedEntries {
    private AppliedEntries() {}

    /** Returns an entry of a leader that cannot be in one log with those applied here. */
    public static Optional<TermIndex> findConflict(
            RaftServer.Division division, long leaderTerm, List<TermIndex> offered) {
        // Read the entry before the term, so that it was committed in that term at the latest.
        TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
        if (applied == null || leaderTerm < division.getInfo().getCurrentTerm()) {
            return Optional.empty();
        }
        for (TermIndex entry : offered) {
            if (conflicts(
                    entry,
                    applied,
                    index -> Optional.ofNullable(division.getRaftLog().getTermIndex(index)))) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    static boolean conflicts(
            TermIndex entry, TermIndex applied, LongFunction<Optional<TermIndex>> log) {
        if (entry.getIndex() > applied.getIndex()) {
            return entry.getTerm() < applied.getTerm();
        }
        if (entry.getIndex() == applied.getIndex()) {
            return entry.getTerm() != applied.getTerm();
        }
        return entry.getTerm() > applied.getTerm()
                || log.apply(entry.getIndex()).filter(own -> !own.equals(entry)).isPresent();
    }
}
