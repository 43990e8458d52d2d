package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/**
 * Ends the time in which a leader takes a follower for a newcomer that still copies.
 *
 * <p>Ratis 3.3 ends it only for who joins as a voter. A learner stays a newcomer for the rest of
 * the term, also when it is promoted. Its acknowledgements then commit nothing while the next
 * member copies, it is sent nothing more if that one fails, and a later term of its is ignored.
 */
final class Staging {
    private Staging() {}

    /** To be called when a follower has answered. */
    static void endForMember(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        if (leader.isFollowerBootstrapping(follower) && isMember(division, follower)) {
            // Under it Ratis looks at its newcomers, and insists that they stay so meanwhile.
            synchronized (division) {
                PrivateMember.CATCH_UP.call(follower);
            }
        }
    }

    private static boolean isMember(RaftServer.Division division, FollowerInfo follower) {
        return division.getRaftConf()
                        .getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                != null;
    }
}
