package io.trireme.store.ratis.rpc;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

import java.lang.reflect.Method;

/**
 * Ends the time in which a leader takes a follower for a newcomer that still copies.
 *
 * <p>Ratis 3.3.0 ends it only for who joins as a voter. A learner stays a newcomer for the rest of
 * the term, also when it is promoted. Its acknowledgements then commit nothing while the next
 * member copies, it is sent nothing more if that one fails, and a later term of its is ignored.
 * Ratis has no public way to end it.
 */
final class Staging {
    private static final Method CATCH_UP = findCatchUp();

    private Staging() {}

    /** To be called when a follower has answered. */
    static void endForMember(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        if (leader.isFollowerBootstrapping(follower) && isMember(division, follower)) {
            // Under it Ratis looks at its newcomers, and insists that they stay so meanwhile.
            synchronized (division) {
                catchUp(follower);
            }
        }
    }

    private static boolean isMember(RaftServer.Division division, FollowerInfo follower) {
        return division.getRaftConf()
                        .getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                != null;
    }

    private static void catchUp(FollowerInfo follower) {
        try {
            CATCH_UP.invoke(follower);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Ratis does not take a follower for caught up", e);
        }
    }

    private static Method findCatchUp() {
        try {
            Method catchUp =
                    Class.forName("org.apache.ratis.server.impl.FollowerInfoImpl")
                            .getDeclaredMethod("catchUp");
            catchUp.setAccessible(true);
            return catchUp;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this is not the Ratis that the store was written for", e);
        }
    }
}
