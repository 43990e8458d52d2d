package io.trireme.store.ratis.rpc;

import static org.apache.ratis.proto.RaftProtos.InstallSnapshotResult.NOT_LEADER;
import static org.apache.ratis.proto.RaftProtos.InstallSnapshotResult.SUCCESS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Transfers of one file in five chunks; a sync is due after chunks 1 and 3. */
@Timeout(60)
final class SnapshotReceiverTest {
    private static final int LAST = 4;
    private static final ByteString DATA =
            ByteString.copyFrom(new byte[(int) SnapshotReceiver.SYNC_BYTES / 2]);

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final List<Long> membersWritten = new CopyOnWriteArrayList<>();
    private final Map<String, CompletableFuture<Void>> held = new ConcurrentHashMap<>();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final Set<String> rejected = ConcurrentHashMap.newKeySet();
    private final SnapshotReceiver receiver = new SnapshotReceiver(new ScriptedTarget());
    private long membersIndex = 1;

    @Test
    void aChunkIsAcknowledgedBeforeItIsWrittenAndTheNextOneWaits() throws Exception {
        var disk = hold("write a1");
        send("a", 0, 1);

        Future<?> next = sendUntilBlocked("a", 2);

        assertEquals(List.of("write a0"), steps);
        disk.complete(null);
        next.get();
    }

    @Test
    void writesGoOnBesideASyncAndTheLastChunkWaitsForAll() throws Exception {
        var disk = hold("sync a1");
        send("a", 0, 3);
        await().until(() -> steps.contains("write a3"));

        Future<?> last = sendUntilBlocked("a", LAST);
        disk.complete(null);
        last.get();

        assertEquals(
                "write a0, write a1, write a2, write a3, sync a1, sync a3, write a4",
                String.join(", ", steps));
    }

    @Test
    void aFailedWriteFailsAllLaterChunksAndNotTheNextTransfer() throws IOException {
        failing.add("write a2");
        send("a", 0, 2);

        assertEquals("write a2", assertThrows(IOException.class, () -> send("a", 3)).getMessage());
        assertThrows(IOException.class, () -> send("a", LAST));
        send("b", 0, LAST);
    }

    @Test
    void aFailedSyncKeepsTheSnapshotFromBeingInstalled() throws IOException {
        failing.add("sync a3");
        send("a", 0, 3);

        assertEquals(
                "sync a3", assertThrows(IOException.class, () -> send("a", LAST)).getMessage());
        assertFalse(steps.contains("write a4"));
        send("b", 0, LAST);
    }

    @Test
    void aRejectionReachesTheLeaderWithTheNextChunk() throws IOException {
        rejected.add("write a1");
        send("a", 0, 1);

        assertEquals(NOT_LEADER, send("a", 2));
        assertEquals(List.of("write a0", "write a1"), steps);
    }

    @Test
    void aLateChunkOfAnAbandonedTransferIsNotWritten() throws IOException {
        send("a", 0);
        send("b", 0);

        assertThrows(IOException.class, () -> send("a", 1));
        send("b", 1, LAST);
        assertFalse(steps.contains("write a1"));
    }

    @Test
    void aDeposedLeaderDoesNotEndItsSuccessorsTransfer() throws IOException {
        rejected.add("write a0");
        send("b", 0, 1);

        assertEquals(NOT_LEADER, send("a", 0));
        send("b", 2, LAST);
    }

    @Test
    void theMembersAreWrittenFirstLastAndWhenTheyChange() throws IOException {
        send("a", 0, 1);
        membersIndex = 9;
        send("a", 2, LAST);

        assertEquals(List.of(1L, 9L, 9L), membersWritten);
    }

    private CompletableFuture<Void> hold(String step) {
        return held.computeIfAbsent(step, _ -> new CompletableFuture<>());
    }

    private Future<?> sendUntilBlocked(String transfer, int index) {
        var call = new FutureTask<>(() -> send(transfer, index));
        Thread thread = Thread.ofPlatform().daemon().start(call);
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return call;
    }

    private void send(String transfer, int first, int last) throws IOException {
        for (int index = first; index <= last; index++) {
            assertEquals(SUCCESS, send(transfer, index));
        }
    }

    private InstallSnapshotResult send(String transfer, int index) throws IOException {
        var part = FileChunkProto.newBuilder().setOffset((long) index * DATA.size()).setData(DATA);
        var chunk =
                InstallSnapshotRequestProto.newBuilder()
                        .setLastRaftConfigurationLogEntryProto(
                                LogEntryProto.newBuilder().setIndex(membersIndex))
                        .setSnapshotChunk(
                                SnapshotChunkProto.newBuilder()
                                        .setRequestId(transfer)
                                        .setRequestIndex(index)
                                        .setDone(index == LAST)
                                        .addFileChunks(part.setDone(index == LAST)));
        return receiver.receive(chunk.build()).getResult();
    }

    private final class ScriptedTarget implements SnapshotReceiver.Target {
        @Override
        public InstallSnapshotReplyProto write(InstallSnapshotRequestProto chunk)
                throws IOException {
            String step = run("write ", chunk);
            if (chunk.hasLastRaftConfigurationLogEntryProto()) {
                membersWritten.add(chunk.getLastRaftConfigurationLogEntryProto().getIndex());
            }
            return InstallSnapshotReplyProto.newBuilder()
                    .setResult(rejected.contains(step) ? NOT_LEADER : SUCCESS)
                    .build();
        }

        @Override
        public void sync(InstallSnapshotRequestProto chunk, FileChunkProto part)
                throws IOException {
            run("sync ", chunk);
        }

        private String run(String action, InstallSnapshotRequestProto chunk) throws IOException {
            var head = chunk.getSnapshotChunk();
            String step = action + head.getRequestId() + head.getRequestIndex();
            held.getOrDefault(step, CompletableFuture.completedFuture(null)).join();
            if (failing.contains(step)) {
                throw new IOException(step);
            }
            steps.add(step);
            return step;
        }
    }
}
