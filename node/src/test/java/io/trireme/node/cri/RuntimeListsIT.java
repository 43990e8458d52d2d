package io.trireme.node.cri;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.cri.v1.RuntimeServiceGrpc;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Lists from a gRPC server that, like containerd, sends no message above 16 MiB. */
final class RuntimeListsIT {
    private final List<Cri.PodSandbox> sandboxes = new CopyOnWriteArrayList<>();
    private final List<Cri.Container> containers = new CopyOnWriteArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private Server server;
    private GrpcContainerRuntime runtime;

    private final class ListService extends RuntimeServiceGrpc.RuntimeServiceImplBase {
        @Override
        public void listPodSandbox(
                Cri.ListPodSandboxRequest request,
                StreamObserver<Cri.ListPodSandboxResponse> response) {
            var filter = request.getFilter();
            var items =
                    sandboxes.stream()
                            .filter(one ->
                                    matches(one.getLabelsMap(), filter.getLabelSelectorMap()))
                            .filter(one ->
                                    !filter.hasState()
                                            || one.getState() == filter.getState().getState())
                            .toList();
            send(Cri.ListPodSandboxResponse.newBuilder().addAllItems(items).build(), response);
        }

        @Override
        public void listContainers(
                Cri.ListContainersRequest request,
                StreamObserver<Cri.ListContainersResponse> response) {
            var selector = request.getFilter().getLabelSelectorMap();
            var items =
                    containers.stream()
                            .filter(one -> matches(one.getLabelsMap(), selector))
                            .toList();
            send(Cri.ListContainersResponse.newBuilder().addAllContainers(items).build(), response);
        }
    }

    private static boolean matches(Map<String, String> labels, Map<String, String> selector) {
        return labels.entrySet().containsAll(selector.entrySet());
    }

    private <T extends MessageLite> void send(T message, StreamObserver<T> response) {
        calls.incrementAndGet();
        if (message.getSerializedSize() > 16 << 20) {
            response.onError(Status.RESOURCE_EXHAUSTED.asException());
        } else {
            response.onNext(message);
            response.onCompleted();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("s");
        server =
                NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .channelType(NioServerDomainSocketChannel.class)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                        .bossEventLoopGroup(loops)
                        .workerEventLoopGroup(loops)
                        .addService(new ListService())
                        .build()
                        .start();
        runtime = GrpcContainerRuntime.open(socket, loops);
    }

    @AfterEach
    void close() throws InterruptedException {
        runtime.close();
        server.shutdownNow().awaitTermination();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }

    private static Map<String, String> labelsOf(int pod) {
        return Map.of(RuntimeLabels.POD_UID, "u" + pod);
    }

    private void addPods(
            int count, Cri.PodSandboxState state, int sandboxBytes, int containerBytes) {
        var sandbox =
                Cri.PodSandbox.newBuilder()
                        .setState(state)
                        .putLabels("text", "t".repeat(sandboxBytes));
        var container = Cri.Container.newBuilder().putLabels("text", "t".repeat(containerBytes));
        for (int i = 0; i < count; i++) {
            var labels = labelsOf(sandboxes.size());
            sandboxes.add(sandbox.putAllLabels(labels).build());
            containers.add(container.putAllLabels(labels).build());
        }
    }

    @Test
    void finishedPodsCostNothingInTheListOfReadySandboxes() throws InterruptedException {
        addPods(1100, Cri.PodSandboxState.SANDBOX_NOTREADY, 240 << 10, 0);
        addPods(1, Cri.PodSandboxState.SANDBOX_READY, 0, 0);

        assertEquals(List.of(sandboxes.getLast()), runtime.readySandboxes());
        assertEquals(1, calls.get());
    }

    @Test
    void newClientFindsAllSandboxesThroughTheirContainers() throws InterruptedException {
        addPods(720, Cri.PodSandboxState.SANDBOX_NOTREADY, 240 << 10, 0);

        List<Cri.PodSandbox> listed = runtime.sandboxes(Map.of());

        assertEquals(720, listed.size());
        assertTrue(listed.stream().allMatch(one -> one.getSerializedSize() < 100));
    }

    @Test
    void oversizedListsHaveThePodsThatWorkersListedUntilTheyAreGone() throws InterruptedException {
        addPods(720, Cri.PodSandboxState.SANDBOX_READY, 240 << 10, 240 << 10);
        for (int pod = 0; pod < 3; pod++) {
            assertEquals(1, runtime.sandboxes(labelsOf(pod)).size());
            assertEquals(1, runtime.containers(labelsOf(pod)).size());
        }
        sandboxes.removeFirst();

        assertEquals(3, runtime.containers(Map.of()).size());
        assertEquals(2, runtime.readySandboxes().size());

        calls.set(0);
        assertEquals(2, runtime.readySandboxes().size());
        assertEquals(1 + 2, calls.get());
    }
}
