package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Transaction;
import io.trireme.store.etcd.wire.CampaignRequest;
import io.trireme.store.etcd.wire.ElectionGrpc;
import io.trireme.store.etcd.wire.LeaderRequest;
import io.trireme.store.etcd.wire.LockGrpc;
import io.trireme.store.etcd.wire.LockRequest;
import io.trireme.store.etcd.wire.UnlockRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Locks and elections need the same rights as their keys. */
@Timeout(60)
class MutexPermissionsTest extends DoorWithUsers {
    private static LockRequest lock(String name) {
        return LockRequest.newBuilder().setName(text(name)).build();
    }

    private static LeaderRequest leader(String name) {
        return LeaderRequest.newBuilder().setName(text(name)).build();
    }

    @Test
    void whoMayWriteTheKeysMayContend() {
        enable();
        var locks = LockGrpc.newBlockingStub(door.channel(token("u", "pw")));
        assertDenied(() -> locks.lock(lock("z")));
        assertNobody(() -> LockGrpc.newBlockingStub(door.channel()).lock(lock("/a/l")));
        assertEquals(List.of(), door.store().leases().all());
        var held = locks.lock(lock("/a/l"));
        assertDenied(() -> locks.unlock(UnlockRequest.newBuilder().setKey(text("z")).build()));
        locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
        var elections = ElectionGrpc.newBlockingStub(door.channel(token("u", "pw")));
        assertDenied(
                () -> elections.campaign(CampaignRequest.newBuilder().setName(text("b1")).build()));
        door.store().commit(Transaction.put(Bytes.utf8("b1/7"), Bytes.utf8("one")));
        assertEquals("one", elections.leader(leader("b1")).getKv().getValue().toStringUtf8());
        assertDenied(() -> elections.leader(leader("z")));
        assertDenied(() -> elections.observe(leader("z")).next());
    }

    @Test
    void aCallMayLastLongerThanItsToken() throws Exception {
        enable();
        door.store().commit(Transaction.put(Bytes.utf8("/a/l/7"), Bytes.EMPTY));
        var call = LockGrpc.newFutureStub(door.channel(token("u", "pw"))).lock(lock("/a/l"));
        var line = new MutexQueue(door.store(), "/a/l");
        line.awaitLength(2);
        assertFalse(call.isDone());
        now = now.plus(Tokens.LIFETIME.multipliedBy(2));
        door.store().commit(Transaction.delete(KeyRange.single(Bytes.utf8("/a/l/7"))));
        call.get(20, TimeUnit.SECONDS);
    }
}
