package io.trireme.store.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.Preconditions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

final class GroupStatusTest {
    private static RoleInfoProto readAfter(int failures) {
        var left = new AtomicInteger(failures);
        return GroupStatus.readRole(() -> {
            if (left.getAndDecrement() > 0) {
                Preconditions.assertSame(4L, 5L, "currentTerm");
            }
            return RoleInfoProto.newBuilder().setRole(RaftPeerRole.FOLLOWER).build();
        });
    }

    @Test
    void leaderThatStepsDownWhileItsRoleIsReadIsAFollower() {
        assertEquals(RaftPeerRole.FOLLOWER, readAfter(1).getRole());
    }

    @Test
    void lastingFailureIsNotHidden() {
        assertThrows(IllegalStateException.class, () -> readAfter(2));
    }

    /** Member 1 leads, and has last heard from member N, N seconds ago. */
    @ParameterizedTest
    @CsvSource({
        "1,     '',    0",
        "12,    '',    2",
        "123,   '',    2",
        "1234,  '',    3",
        "12345, '',    3",
        "145,   '',    4",
        "125,   15,    5",
        "15,    125,   5",
        "23,    123,   3"
    })
    void quorumContactCountsTheOldAndTheNewVotersSeparately(
            String voters, String formerVoters, long seconds) {
        var members =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(peers(voters))
                        .addAllOldPeers(peers(formerVoters));
        List<ServerRpcProto> followers =
                peers("2345").stream()
                        .map(peer ->
                                ServerRpcProto.newBuilder()
                                        .setId(peer)
                                        .setLastRpcElapsedTimeMs(
                                                1000 * Long.parseLong(peer.getId().toStringUtf8()))
                                        .build())
                        .toList();

        assertEquals(
                Duration.ofSeconds(seconds),
                GroupStatus.quorumContact(
                        LogProtoUtils.toRaftConfiguration(
                                LogEntryProto.newBuilder().setConfigurationEntry(members).build()),
                        followers));
    }

    private static List<RaftPeerProto> peers(String digits) {
        return digits.chars()
                .mapToObj(Character::toString)
                .map(id -> RaftPeer.newBuilder().setId(id).build().getRaftPeerProto())
                .toList();
    }
}
