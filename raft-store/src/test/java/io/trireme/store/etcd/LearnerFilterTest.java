package io.trireme.store.etcd;

import static io.grpc.Status.Code.UNAVAILABLE;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.trireme.store.Revision;
import io.trireme.store.StoreStatus;
import io.trireme.store.etcd.wire.ClusterGrpc;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.MemberListRequest;
import io.trireme.store.etcd.wire.MemberListResponse;
import io.trireme.store.etcd.wire.PutRequest;
import io.trireme.store.etcd.wire.PutResponse;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.RangeResponse;
import io.trireme.store.etcd.wire.StatusRequest;
import io.trireme.store.etcd.wire.StatusResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Methods that answer everybody, behind the refusal. */
class LearnerFilterTest {
    private static final String WORDS = "etcdserver: rpc not supported for learner";

    private volatile StoreStatus.Role role = StoreStatus.Role.LISTENER;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws IOException {
        String name = InProcessServerBuilder.generateName();
        server =
                InProcessServerBuilder.forName(name)
                        .addService(new Keys())
                        .addService(new Statuses())
                        .addService(new MemberLists())
                        .intercept(new LearnerFilter(this::status))
                        .build()
                        .start();
        channel = InProcessChannelBuilder.forName(name).build();
    }

    private StoreStatus status() {
        return new StoreStatus(
                "n1",
                role,
                1,
                Optional.of("n2"),
                Duration.ZERO,
                1,
                0,
                new Revision(1),
                Revision.ZERO,
                0,
                Optional.empty(),
                List.of());
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void aLearnerAnswersReadsThatNeedNobodyElse() {
        var kv = KVGrpc.newBlockingStub(channel);
        assertEquals(7, kv.range(range(true)).getCount());
        assertRefused(UNAVAILABLE, WORDS, () -> kv.range(range(false)));
        assertEquals("3", status(channel).getVersion());
    }

    @Test
    void aLearnerRefusesAllElse() {
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        assertRefused(UNAVAILABLE, WORDS, () -> KVGrpc.newBlockingStub(channel).put(put));
        var list = MemberListRequest.getDefaultInstance();
        assertRefused(
                UNAVAILABLE, WORDS, () -> ClusterGrpc.newBlockingStub(channel).memberList(list));
    }

    @Test
    void aMemberThatVotesAnswersEverything() {
        role = StoreStatus.Role.FOLLOWER;
        assertEquals(7, KVGrpc.newBlockingStub(channel).range(range(false)).getCount());
    }

    private static RangeRequest range(boolean serializable) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setSerializable(serializable)
                .build();
    }

    private static StatusResponse status(Channel channel) {
        return MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
    }

    private static <T> void answer(StreamObserver<T> caller, T response) {
        caller.onNext(response);
        caller.onCompleted();
    }

    private static final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
            answer(caller, RangeResponse.newBuilder().setCount(7).build());
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> caller) {
            answer(caller, PutResponse.getDefaultInstance());
        }
    }

    private static final class Statuses extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
            answer(caller, StatusResponse.newBuilder().setVersion("3").build());
        }
    }

    private static final class MemberLists extends ClusterGrpc.ClusterImplBase {
        @Override
        public void memberList(
                MemberListRequest request, StreamObserver<MemberListResponse> caller) {
            answer(caller, MemberListResponse.getDefaultInstance());
        }
    }
}
