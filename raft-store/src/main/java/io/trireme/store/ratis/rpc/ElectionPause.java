package io.trireme.store.ratis.rpc;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps a newcomer from standing for election until it votes.
 *
 * <p>One that has a former member's name reads in the old entries that it votes, and later that it
 * was removed. Ratis makes it a follower for good by the first; and a follower that misses its
 * leader for a moment while its members don't name it a voter takes itself for removed, and ends.
 */
final class ElectionPause {
    private final ClientId client = ClientId.randomId();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean paused;

    /**
     * To be called when a leader's message has changed the members, or may have.
     *
     * @param beingTakenIn whether the leader says so of this member
     */
    void adjust(RaftServer.Division division, boolean beingTakenIn) throws IOException {
        lock.lock();
        try {
            RaftConfiguration members = division.getRaftConf();
            RaftPeerId self = division.getId();
            boolean votes = members.getPeer(self, RaftPeerRole.FOLLOWER) != null;
            boolean learns = members.getPeer(self, RaftPeerRole.LISTENER) != null;
            // A voter that is removed is neither, and so finds it out.
            boolean wanted = !votes && (paused || learns || beingTakenIn);
            // Until it runs, a member has no timer, and Ratis takes no such request.
            if (wanted != paused
                    && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
                set(division, wanted);
                paused = wanted;
            }
        } finally {
            lock.unlock();
        }
    }

    private void set(RaftServer.Division division, boolean pause) throws IOException {
        RaftPeerId self = division.getId();
        RaftGroupId group = division.getMemberId().getGroupId();
        var request =
                pause
                        ? LeaderElectionManagementRequest.newPause(client, self, group, 0)
                        : LeaderElectionManagementRequest.newResume(client, self, group, 0);
        RaftClientReply reply = division.getRaftServer().leaderElectionManagement(request);
        if (!reply.isSuccess()) {
            throw new IOException("cannot pause or resume elections", reply.getException());
        }
    }
}
