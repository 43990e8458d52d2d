package io.trireme.store.etcd;

import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.StatusRuntimeException;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.KVGrpc.KVBlockingStub;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.RequestOp;
import io.trireme.store.etcd.wire.TxnRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All keys together take more than the three quarters that large answers may have. */
class ResponseBudgetTest {
    private static final int KEYS = 7;
    private static final RangeRequest ALL =
            RangeRequest.newBuilder()
                    .setKey(ByteString.copyFrom(new byte[1]))
                    .setRangeEnd(ByteString.copyFrom(new byte[1]))
                    .build();

    private final InMemoryDoor door =
            new InMemoryDoor(EtcdLimits.DEFAULT.withAnswerBytesMax(8L << 20));
    private final KVBlockingStub kv = KVGrpc.newBlockingStub(door.channel());

    @BeforeEach
    void write() {
        for (int i = 0; i < KEYS; i++) {
            var value = Bytes.wrap(new byte[1 << 20]);
            door.store().commit(Transaction.put(Bytes.utf8("k" + i), value));
        }
    }

    @AfterEach
    void close() {
        door.close();
    }

    @Test
    void whoFindsNoRoomIsToldSoInEtcdsWords() {
        assertRefused(RESOURCE_EXHAUSTED, "etcdserver: too many requests", () -> kv.range(ALL));
        assertRefused(
                RESOURCE_EXHAUSTED,
                "etcdserver: too many requests",
                () ->
                        kv.txn(
                                TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder().setRequestRange(ALL))
                                        .build()));
        assertEquals(KEYS, kv.range(ALL.toBuilder().setKeysOnly(true).build()).getKvsCount());
    }

    @Test
    void whatWasSentLeavesRoomForMore() {
        RangeRequest some = ALL.toBuilder().setLimit(2).build();
        for (int i = 0; i < 4 * KEYS; i++) {
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(() -> kv.range(some).getKvsCount(), count -> count == 2);
        }
    }
}
