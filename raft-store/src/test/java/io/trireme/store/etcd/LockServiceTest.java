package io.trireme.store.etcd;

import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static io.grpc.Status.Code.UNAVAILABLE;
import static io.grpc.Status.Code.UNKNOWN;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.Transaction;
import io.trireme.store.etcd.wire.LockGrpc;
import io.trireme.store.etcd.wire.LockRequest;
import io.trireme.store.etcd.wire.LockResponse;
import io.trireme.store.etcd.wire.UnlockRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

@Timeout(60)
class LockServiceTest {
    private final InMemoryDoor door = new InMemoryDoor();
    private final LockGrpc.LockFutureStub locks = LockGrpc.newFutureStub(door.channel());
    private final MutexQueue line = new MutexQueue(door.store(), "l");

    @BeforeEach
    void grantLeases() {
        for (long id : List.of(0xa1L, 0xa2L, 0xa3L)) {
            door.store().leases().grant(new LeaseId(id), 600);
        }
    }

    @AfterEach
    void close() {
        door.close();
    }

    private ListenableFuture<LockResponse> lock(long lease) {
        return locks.lock(
                LockRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8("l"))
                        .setLease(lease)
                        .build());
    }

    private void unlock(String key) throws Exception {
        held(locks.unlock(UnlockRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()));
    }

    private static <T> T held(Future<T> call) throws Exception {
        return call.get(20, TimeUnit.SECONDS);
    }

    @Test
    void whoComesNextHoldsTheLockWhenItIsUnlocked() throws Exception {
        LockResponse first = held(lock(0xa2));
        assertEquals("l/a2", first.getKey().toStringUtf8());
        assertEquals(2, first.getHeader().getRevision());
        Future<LockResponse> second = lock(0xa3);
        line.awaitKeys("l/a2", "l/a3");
        Future<LockResponse> third = lock(0xa1);
        line.awaitKeys("l/a1", "l/a2", "l/a3");
        unlock("l/a2");
        assertEquals("l/a3", held(second).getKey().toStringUtf8());
        assertFalse(third.isDone());
        unlock("l/a3");
        assertEquals("l/a1", held(third).getKey().toStringUtf8());
        assertEquals(6, held(third).getHeader().getRevision());
    }

    @Test
    void clientsThatLockByThemselvesStandInTheSameLine() throws Exception {
        door.store().commit(Transaction.put(Bytes.utf8("l/7"), Bytes.EMPTY));
        Future<LockResponse> next = lock(0xa1);
        line.awaitKeys("l/7", "l/a1");
        assertFalse(next.isDone());
        door.store().commit(Transaction.delete(KeyRange.single(Bytes.utf8("l/7"))));
        held(next);
    }

    @Test
    void toLockAgainWithTheSameLeaseChangesNothing() throws Exception {
        held(lock(0xa1));
        assertEquals("l/a1", held(lock(0xa1)).getKey().toStringUtf8());
        assertEquals(2, door.store().currentRevision().value());
    }

    @Test
    void whoseLeaseEndsWhileTheyWaitIsTold() throws Exception {
        held(lock(0xa1));
        Future<LockResponse> second = lock(0xa2);
        line.awaitKeys("l/a1", "l/a2");
        door.store().expire(new LeaseId(0xa2));
        assertRefused(UNKNOWN, "mutex: session is expired", second);
        line.awaitKeys("l/a1");
    }

    @Test
    void aCallThatIsCancelledLeavesTheLine() throws Exception {
        held(lock(0xa1));
        Future<LockResponse> second = lock(0xa2);
        line.awaitKeys("l/a1", "l/a2");
        Future<LockResponse> third = lock(0xa3);
        line.awaitKeys("l/a1", "l/a2", "l/a3");
        assertTrue(second.cancel(true));
        line.awaitKeys("l/a1", "l/a3");
        unlock("l/a1");
        held(third);
    }

    @Test
    void whoHasNoLeaseGetsOneForTheTimeOfTheCallAndAMinute() throws Exception {
        String key = held(lock(0)).getKey().toStringUtf8();
        var lease = new LeaseId(Long.parseLong(key.substring("l/".length()), 16));
        assertEquals(60, door.store().leases().find(lease).orElseThrow().ttlSeconds());
        Future<LockResponse> second = lock(0);
        line.awaitLength(2);
        assertTrue(second.cancel(true));
        line.awaitKeys(key);
        assertEquals(4, door.store().leases().all().size());
    }

    @Test
    void whoWaitsIsToldWhenTheMemberStops() throws Exception {
        held(lock(0xa1));
        Future<LockResponse> second = lock(0xa2);
        line.awaitKeys("l/a1", "l/a2");
        door.stop();
        assertRefused(UNAVAILABLE, "etcdserver: server stopped", second);
        line.awaitKeys("l/a1");
    }

    @Test
    void wrongCallsAreRefused() throws Exception {
        String noKey = "etcdserver: key is not provided";
        assertRefused(INVALID_ARGUMENT, noKey, locks.lock(LockRequest.getDefaultInstance()));
        assertRefused(INVALID_ARGUMENT, noKey, locks.unlock(UnlockRequest.getDefaultInstance()));
        assertRefused(NOT_FOUND, "etcdserver: requested lease not found", lock(7));
        unlock("l/7");
        assertEquals(List.of(), line.keys());
    }
}
