package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.rpc.TestFollower.success;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.LeaderLoss;
import io.trireme.store.ratis.leader.LeaderSignal;
import io.trireme.store.ratis.leader.OwnDivision;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A follower whose leader's process has ended, and whose election timeout never comes. */
final class EarlyElectionTest {
    @Test
    void afterARivalsElectionInVainItStandsWithoutItsTimeout(@TempDir Path folder)
            throws Exception {
        try (var follower = new TestFollower(folder);
                var silent = new ServerSocket()) {
            List<RaftPeer> others =
                    follower.all().stream().filter(one -> !one.equals(follower.self())).toList();
            RaftPeer lost = others.getFirst();
            RaftPeer rival = others.getLast();
            silent.bind(NetUtils.createSocketAddr(rival.getAddress()));
            AppendGuard guarded = follower.start(withoutTimeout(follower.properties()));
            var entries = follower.entries(1, 1);
            var head = entries.getServerRequest();
            success(
                    guarded.appendEntries(
                            entries.toBuilder().setServerRequest(from(lost, head)).build()));
            var withoutEntries =
                    RequestVoteRequestProto.newBuilder()
                            .setServerRequest(from(rival, head))
                            .setCandidateTerm(2);
            var _ = follower.server().requestVote(withoutEntries.build());
            DivisionInfo info = follower.division().getInfo();
            assertEquals(2, info.getCurrentTerm());

            var loss = new LeaderLoss(follower.config(), new LeaderSignal(), new LeaderHistory());
            loss.watch(new OwnDivision(follower.server(), follower.division().getGroup(), true));
            loss.connectionEnded(lost.getId());

            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(5))
                    .until(info::isCandidate);
            assertEquals(2, info.getCurrentTerm(), "it asks for pre-votes first");
        }
    }

    private static RaftRpcRequestProto from(RaftPeer sender, RaftRpcRequestProto head) {
        return head.toBuilder().setRequestorId(sender.getId().toByteString()).build();
    }

    private static RaftProperties withoutTimeout(RaftProperties properties) {
        var min = TimeDuration.ONE_MINUTE.multiply(5);
        var max = min.multiply(2);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max);
        return properties;
    }
}
