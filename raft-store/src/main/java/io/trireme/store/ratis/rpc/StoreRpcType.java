package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** This store's transport, as Ratis asks for one. */
public final class StoreRpcType implements RpcType {
    /** For Ratis, which knows the class by its name only. */
    public StoreRpcType() {}

    @Override
    public String name() {
        return StoreRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(RpcParts.in(parameters));
    }

    private record Factory(RpcParts parts) implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return new StoreRpcType();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new StoreServerRpc(server, parts);
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            // CheckQuorum checks the quorum instead. A leader without followers cannot lose it.
            disableQuorumCheck(division);
            var appender = new StoreLogAppender(division, leader, follower, parts);
            parts.followers().add(appender);
            return appender;
        }
    }

    /**
     * Turns off Ratis' quorum check for the rest of a leader's term. That check takes a pause of
     * the leader's own process for silence of its followers. Ratis skips it for a leader that has
     * only just been elected, so this dates the election a century ahead; the next change of role
     * resets the date.
     */
    private static void disableQuorumCheck(RaftServer.Division leader) {
        @SuppressWarnings("unchecked")
        var since =
                (AtomicReference<Timestamp>)
                        PrivateMember.TRANSITION_TIME.get(PrivateMember.GET_ROLE.call(leader));
        since.set(Timestamp.currentTime().addTimeMs(Duration.ofDays(100 * 365).toMillis()));
    }
}
