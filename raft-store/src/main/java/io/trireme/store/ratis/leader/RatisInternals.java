package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What Ratis 3.3 can do and does not offer, called by reflection. Callers hold the division's
 * monitor, under which Ratis does the same.
 */
public final class RatisInternals {

    /** Longer than any process runs, and within the range of {@link System#nanoTime}. */
    private static final Duration FAR_AHEAD = Duration.ofDays(100 * 365);

    private RatisInternals() {}

    /**
     * Turns off Ratis' quorum check for the rest of a leader's term. That check takes a pause of
     * the leader's own process for silence of its followers. Ratis skips it for a leader that has
     * only just been elected, so this dates the election ahead; the next change of role resets the
     * date.
     */
    public static void disableQuorumCheck(RaftServer.Division leader) {
        @SuppressWarnings("unchecked")
        var since =
                (AtomicReference<Timestamp>)
                        PrivateMember.TRANSITION_TIME.get(PrivateMember.GET_ROLE.call(leader));
        since.set(Timestamp.currentTime().addTimeMs(FAR_AHEAD.toMillis()));
    }

    /** Has a leader take a follower for a member like any other, and no newcomer. */
    public static void markCaughtUp(FollowerInfo follower) {
        PrivateMember.CATCH_UP.call(follower);
    }

    /** Has a follower do what it would at its election timeout: ask for pre-votes, then stand. */
    static void timeOut(RaftServer.Division follower) {
        PrivateMember.CHANGE_TO_CANDIDATE.call(follower, /* without pre-vote */ false);
    }
}
