package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.trireme.common.overload.LoadShedder;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.PutRequest;
import io.trireme.store.etcd.wire.PutResponse;
import io.trireme.store.etcd.wire.RangeRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Everything runs on the test's thread, which also decides when a task runs. */
final class KvCallDispatchTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private Runnable duringPut = () -> {};
    private Status.Code result;
    private Server server;
    private ManagedChannel channel;

    private final class Service extends KVGrpc.KVImplBase implements ServerInterceptor {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> caller) {
            Calls.answer(
                    caller,
                    () -> {
                        duringPut.run();
                        steps.add("put");
                        return PutResponse.getDefaultInstance();
                    });
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            steps.add("start");
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onComplete() {
                    steps.add("complete");
                }

                @Override
                public void onCancel() {
                    steps.add("cancel");
                }
            };
        }
    }

    @BeforeEach
    void open() throws IOException {
        String name = InProcessServerBuilder.generateName();
        var service = new Service();
        var builder = InProcessServerBuilder.forName(name).addService(service).intercept(service);
        var dispatch =
                new KvCallDispatch(tasks::add, new LoadShedder(() -> 0, () -> steps.add("shed")));
        dispatch.install(builder.intercept(dispatch));
        server = builder.build().start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private ClientCall<PutRequest, PutResponse> send(int requests) {
        return send(requests, PutRequest.getDefaultInstance(), CallOptions.DEFAULT);
    }

    private ClientCall<PutRequest, PutResponse> send(
            int requests, PutRequest request, CallOptions options) {
        var call = channel.newCall(KVGrpc.getPutMethod(), options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result = status.getCode();
                    }
                },
                new Metadata());
        call.request(1);
        for (int i = 0; i < requests; i++) {
            call.sendMessage(request);
        }
        call.halfClose();
        return call;
    }

    @Test
    void oneTaskRunsTheInterceptorsAndTheService() {
        send(1);
        assertEquals(List.of(), steps);

        tasks.getFirst().run();

        assertEquals(Status.Code.OK, result);
        assertEquals(List.of("start", "put", "complete"), steps);
        assertEquals(1, tasks.size());
    }

    @Test
    void aCallThatIsCancelledBeforeItsTaskWritesNothing() {
        send(1).cancel("gave up", null);

        tasks.getFirst().run();

        assertEquals(List.of("shed"), steps);
    }

    @Test
    void interceptorsSeeACancellationOnlyAfterTheService() {
        var call = send(1);
        duringPut = () -> call.cancel("gave up", null);

        tasks.getFirst().run();

        assertEquals(List.of("start", "put", "cancel"), steps);
    }

    @Test
    void anErrorEndsTheCall() {
        duringPut =
                () -> {
                    throw new StackOverflowError();
                };
        send(1);

        tasks.getFirst().run();

        assertEquals(Status.Code.INTERNAL, result);
        assertEquals(List.of("start", "complete"), steps);
    }

    @Test
    void aCallWithoutARequestIsRejected() {
        send(0);

        tasks.getFirst().run();

        assertEquals(Status.Code.INTERNAL, result);
    }

    @Test
    void aCallWithTwoRequestsIsRejected() {
        send(2);

        assertEquals(Status.Code.CANCELLED, result);
        assertEquals(List.of(), tasks);
    }

    /** Returns the number of tasks, which is above the limit. */
    private int overload() {
        for (int i = 0; i < 20; i++) {
            send(1);
        }
        send(1).cancel("gave up", null);
        return tasks.size();
    }

    @Test
    void aCallOverTheLimitGetsItsThreadWhenOthersEnd() {
        int running = overload();
        send(1);
        assertEquals(running, tasks.size());
        List.copyOf(tasks).forEach(Runnable::run);
        assertEquals(running + 1, tasks.size());
    }

    @Test
    void aCallWithAnotherDeadlineDoesNotWait() {
        int running = overload();
        send(
                1,
                PutRequest.getDefaultInstance(),
                CallOptions.DEFAULT.withDeadlineAfter(Duration.ofHours(1)));
        assertEquals(running + 1, tasks.size());
    }

    @Test
    void aCallWithoutRoomToWaitIsRejectedAndNotRun() {
        int running = overload();
        var large =
                PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])).build();
        for (int i = 0; i < 32; i++) {
            send(1, large, CallOptions.DEFAULT);
        }
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, result);
        assertEquals(List.of("shed"), steps);
        assertEquals(running, tasks.size());
    }

    /** Without a quorum, the linearizable reads keep their places until they time out. */
    @Test
    void aSerializableReadDoesNotWaitBehindLinearizableOnes() {
        var kv = KVGrpc.newFutureStub(channel);
        for (int i = 0; i < 20; i++) {
            kv.range(RangeRequest.getDefaultInstance()).cancel(true);
        }
        int running = tasks.size();
        assertTrue(running < 20);

        var _ = kv.range(RangeRequest.newBuilder().setSerializable(true).build());

        assertEquals(running + 1, tasks.size());
    }
}
