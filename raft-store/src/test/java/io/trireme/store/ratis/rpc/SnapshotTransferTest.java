package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.Fakes.fake;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.common.ports.FreePorts;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerServer;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.ratis.transport.Routes;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/** The leader of term 7 sends chunks to a follower on loopback that takes all. */
@Timeout(60)
final class SnapshotTransferTest {
    private static final int BYTES_MAX = 1 << 20;
    private static final Object NOTHING = new Object();

    private final List<Long> receivedTerms = new CopyOnWriteArrayList<>();
    private final AtomicInteger chunksRead = new AtomicInteger();
    private volatile CompletableFuture<Void> responding = CompletableFuture.completedFuture(null);
    private int port;
    private PeerServer follower;
    private PeerClient peers;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        var tls =
                PeerTls.read(
                        TestGroup.alone(folder, new TestAuthority(folder, "ours").issue("member")));
        port = new FreePorts(new Random()).next();
        follower =
                PeerServer.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        tls,
                        BYTES_MAX,
                        () -> new Routes(() -> {}).add(Calls.INSTALL_SNAPSHOT, this::take));
        peers = new PeerClient(tls, BYTES_MAX);
    }

    @AfterEach
    void close() {
        peers.close();
        follower.close();
    }

    @Test
    void eachChunkIsSent() throws IOException {
        send(true, 7, 7, 7);

        assertEquals(List.of(7L, 7L, 7L), receivedTerms);
    }

    @Test
    void noChunkIsSentUnderTheTermOfASuccessor() {
        assertThrows(IOException.class, () -> send(true, 7, 8, 8));

        assertEquals(List.of(7L), receivedTerms);
    }

    @Test
    void nothingIsSentByALeaderThatHasResigned() {
        assertThrows(IOException.class, () -> send(false, 7));

        assertEquals(List.of(), receivedTerms);
    }

    @Test
    void oneChunkIsReadAheadAndNoMore() throws Exception {
        responding = new CompletableFuture<>();
        Future<?> sending = sendUntilHeld(transfer(true, 7, 7, 7, 7));

        assertEquals(2, chunksRead.get());
        assertEquals(1, receivedTerms.size());
        responding.complete(null);
        sending.get();
        assertEquals(4, receivedTerms.size());
    }

    @Test
    void aChunkIsGivenUpWhenHeartbeatsPassAgainAndItDoesNot() {
        responding = new CompletableFuture<>();
        SnapshotTransfer transfer = transfer(true, 7, 7);
        Future<?> sending = sendUntilHeld(transfer);

        transfer.heartbeatFailed();
        answerHeartbeats(transfer, SnapshotTransfer.HEARTBEATS_UNTIL_LOST);

        assertEquals(
                "a snapshot chunk was lost with its connection",
                assertThrows(ExecutionException.class, sending::get).getCause().getMessage());
    }

    @Test
    void aFollowerThatIsSlowOrPausedKeepsItsTransfer() throws Exception {
        responding = new CompletableFuture<>();
        SnapshotTransfer transfer = transfer(true, 7, 7);
        Future<?> sending = sendUntilHeld(transfer);

        answerHeartbeats(transfer, 2 * SnapshotTransfer.HEARTBEATS_UNTIL_LOST);
        transfer.heartbeatFailed();
        answerHeartbeats(transfer, SnapshotTransfer.HEARTBEATS_UNTIL_LOST - 1);
        responding.complete(null);

        sending.get();
        assertEquals(2, receivedTerms.size());
    }

    private static void answerHeartbeats(SnapshotTransfer transfer, int count) {
        for (int i = 0; i < count; i++) {
            transfer.heartbeatAnswered();
        }
    }

    /** Returns when the follower holds the first chunk and the second is read. */
    private Future<?> sendUntilHeld(SnapshotTransfer transfer) {
        var sending =
                new FutureTask<Void>(() -> {
                    transfer.send(fake(SnapshotInfo.class, Map.of()));
                    return null;
                });
        Thread.ofVirtual().start(sending);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> !receivedTerms.isEmpty() && chunksRead.get() > 1);
        return sending;
    }

    private CompletableFuture<InstallSnapshotReplyProto> take(InstallSnapshotRequestProto chunk) {
        receivedTerms.add(chunk.getLeaderTerm());
        return responding.thenApply(_ ->
                InstallSnapshotReplyProto.newBuilder()
                        .setResult(InstallSnapshotResult.SUCCESS)
                        .build());
    }

    private void send(boolean leads, long... termsOfChunks) throws IOException {
        transfer(leads, termsOfChunks).send(fake(SnapshotInfo.class, Map.of()));
    }

    private SnapshotTransfer transfer(boolean leads, long... termsOfChunks) {
        Iterable<InstallSnapshotRequestProto> chunks =
                () -> LongStream.of(termsOfChunks).mapToObj(this::read).iterator();
        var peer = RaftPeer.newBuilder().setId("b").setAddress("127.0.0.1:" + port).build();
        var info =
                fake(
                        FollowerInfo.class,
                        Map.of(
                                "getPeer", peer,
                                "updateLastRpcSendTime", NOTHING,
                                "updateLastRpcResponseTime", NOTHING));
        var appender =
                fake(
                        LogAppender.class,
                        Map.of(
                                "isRunning", leads,
                                "getFollower", info,
                                "newInstallSnapshotRequests", chunks));
        return new SnapshotTransfer(appender, 7, peers, Duration.ofSeconds(30));
    }

    private InstallSnapshotRequestProto read(long term) {
        chunksRead.incrementAndGet();
        return InstallSnapshotRequestProto.newBuilder().setLeaderTerm(term).build();
    }
}
