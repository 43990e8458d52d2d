package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.rpc.TestFollower.success;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What entries that change the members do to one that joins: its timer, and its elections. */
@Timeout(60)
final class JoiningFollowerTest {
    private TestFollower follower;
    private List<RaftPeer> others;

    @BeforeEach
    void choosePeers(@TempDir Path folder) {
        follower = new TestFollower(folder);
        others = new ArrayList<>(follower.all());
        others.remove(follower.self());
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
    }

    @Test
    void aLearnerBecomesAVoterThoughItsTimerWakesJustThen() throws Exception {
        beginAsLearner();
        var slowToHearOfALeader =
                new TestFollower.Machine() {
                    // Ratis calls it under the member's monitor.
                    @Override
                    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
                        await().until(() ->
                                timers().stream().allMatch(JoiningFollowerTest::isBlocked));
                    }
                };
        AppendGuard guarded = follower.build(follower.properties(), slowToHearOfALeader);
        follower.server().start();
        assertEquals(1, timers().size());

        assertTimeoutPreemptively(
                Duration.ofSeconds(20),
                () -> success(guarded.appendEntries(voters(0, follower.all()).build())));

        awaitRequestForVote();
    }

    @Test
    void aVoterKeepsItsTimerWhenMembersChange() throws Exception {
        var patient = follower.properties();
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(patient, TimeDuration.ONE_MINUTE);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(patient, TimeDuration.ONE_DAY);
        AppendGuard guarded = follower.start(patient);

        success(guarded.appendEntries(voters(0, follower.all()).build()));

        assertEquals(1, timers().size());
    }

    @Test
    void theRemovalOfAFormerMemberOfItsNameDoesNotEndIt() throws Exception {
        beginAsLearner();
        AppendGuard guarded = follower.start(follower.properties());
        success(guarded.appendEntries(voters(0, follower.all()).setInitializing(true).build()));
        success(guarded.appendEntries(voters(1, others).setInitializing(true).build()));

        var info = follower.division().getInfo();
        await().during(Duration.ofSeconds(1)).until(() -> info.isCandidate() && info.isAlive());

        success(guarded.appendEntries(voters(2, follower.all()).build()));
        awaitRequestForVote();
    }

    @Test
    void aVoterThatIsRemovedEnds() throws Exception {
        AppendGuard guarded = follower.start(follower.properties());
        var info = follower.division().getInfo();

        success(guarded.appendEntries(voters(0, others).build()));

        await().until(() -> info.getLifeCycleState().isClosingOrClosed());
    }

    private void beginAsLearner() {
        var self = RaftPeer.newBuilder(follower.self()).setStartupRole(RaftPeerRole.LISTENER);
        follower.beginWith(List.of(self.build()));
    }

    private List<Thread> timers() throws IOException {
        return LearnerTimer.find(follower.division());
    }

    private static boolean isBlocked(Thread thread) {
        return thread.getState() == Thread.State.BLOCKED;
    }

    /** It has no other reason to call anybody. */
    private void awaitRequestForVote() throws IOException {
        try (var other = new ServerSocket()) {
            other.bind(NetUtils.createSocketAddr(others.getFirst().getAddress()));
            other.setSoTimeout(30_000);
            other.accept().close();
        }
    }

    /** A message with one entry, which says who votes. */
    private AppendEntriesRequestProto.Builder voters(int index, List<RaftPeer> voters) {
        var members =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(voters));
        var request = follower.entries(1, index).toBuilder();
        var entry = request.getEntries(index).toBuilder().setConfigurationEntry(members);
        if (index > 0) {
            request.setPreviousLog(TermIndex.valueOf(1, index - 1L).toProto());
        }
        return request.clearEntries().addEntries(entry);
    }
}
