package io.trireme.node.cri;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.cri.v1.ImageServiceGrpc;
import io.trireme.node.cri.v1.RuntimeServiceGrpc;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A container runtime behind a Unix socket. It reconnects by itself when the runtime restarts. */
public final class GrpcContainerRuntime implements ContainerRuntime, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrpcContainerRuntime.class);

    /** For calls that only read the runtime's memory; a slower runtime counts as hanging. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    /** The kubelet's default {@code runtimeRequestTimeout}. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    /** Twice as long, as in Kubernetes: the runtime may have to pull the pause image. */
    private static final Duration SANDBOX_TIMEOUT = WRITE_TIMEOUT.multipliedBy(2);

    private static final Duration PULL_TIMEOUT = Duration.ofHours(1);
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    private static final Cri.Empty EMPTY = Cri.Empty.getDefaultInstance();

    private final Path socket;
    private final ManagedChannel channel;
    private final RuntimeLists lists =
            new RuntimeLists(
                    labels -> listSandboxes(labels, false),
                    labels -> listSandboxes(labels, true),
                    this::listContainers);

    private GrpcContainerRuntime(Path socket, ManagedChannel channel) {
        this.socket = socket;
        this.channel = channel;
    }

    /**
     * Returns at once; the first call connects.
     *
     * @param eventLoops NIO event loops
     */
    public static GrpcContainerRuntime open(
            Path socket, EventLoopGroup eventLoops, ClientInterceptor... interceptors) {
        return new GrpcContainerRuntime(
                socket,
                NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .eventLoopGroup(eventLoops)
                        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                        // A Unix socket has no such option, and Netty warns when it is set.
                        .withOption(ChannelOption.SO_KEEPALIVE, null)
                        .usePlaintext()
                        .overrideAuthority("localhost")
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .disableRetry()
                        .intercept(interceptors)
                        .directExecutor()
                        .build());
    }

    @Override
    public Cri.VersionResponse version() throws InterruptedException {
        var request = Cri.VersionRequest.newBuilder().setVersion("0.1.0").build();
        return call(() -> reading().version(request));
    }

    @Override
    public Cri.StatusResponse status() throws InterruptedException {
        return call(() -> reading().status(Cri.StatusRequest.getDefaultInstance()));
    }

    @Override
    public Optional<Cri.CgroupDriver> findCgroupDriver() throws InterruptedException {
        var reported =
                unless(CriException.Kind.UNIMPLEMENTED, () -> reading().runtimeConfig(EMPTY))
                        .filter(Cri.RuntimeConfigResponse::hasLinux)
                        .map(config -> config.getLinux().getCgroupDriver());
        // containerd has that call from 2.0 on.
        return reported.isPresent() ? reported : configuration().findCgroupDriver();
    }

    @Override
    public String runSandbox(Cri.PodSandboxConfig config, String handler)
            throws InterruptedException {
        var request =
                Cri.RunPodSandboxRequest.newBuilder().setConfig(config).setRuntimeHandler(handler);
        return call(() ->
                        writing().withDeadlineAfter(SANDBOX_TIMEOUT).runPodSandbox(request.build()))
                .getId();
    }

    @Override
    public void stopSandbox(String id) throws InterruptedException {
        var _ = find(() -> writing().stopPodSandbox(id(id)));
    }

    @Override
    public void removeSandbox(String id) throws InterruptedException {
        remove(() -> writing().removePodSandbox(id(id)));
    }

    @Override
    public Optional<Cri.PodSandboxStatus> findSandbox(String id) throws InterruptedException {
        return find(() -> reading().podSandboxStatus(id(id)).getStatus());
    }

    @Override
    public List<Cri.PodSandbox> sandboxes(Map<String, String> labels) throws InterruptedException {
        return lists.sandboxes(labels);
    }

    @Override
    public List<Cri.PodSandbox> readySandboxes() throws InterruptedException {
        return lists.readySandboxes();
    }

    private List<Cri.PodSandbox> listSandboxes(Map<String, String> labels, boolean onlyReady)
            throws InterruptedException {
        var filter = Cri.PodSandboxFilter.newBuilder().putAllLabelSelector(labels);
        if (onlyReady) {
            filter.setState(
                    Cri.PodSandboxStateValue.newBuilder()
                            .setState(Cri.PodSandboxState.SANDBOX_READY));
        }
        var request = Cri.ListPodSandboxRequest.newBuilder().setFilter(filter).build();
        return call(() -> reading().listPodSandbox(request)).getItemsList();
    }

    @Override
    public String createContainer(
            String sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandboxConfig)
            throws InterruptedException {
        var request =
                Cri.CreateContainerRequest.newBuilder()
                        .setPodSandboxId(sandboxId)
                        .setConfig(config)
                        .setSandboxConfig(sandboxConfig);
        return call(() -> writing().createContainer(request.build())).getId();
    }

    @Override
    public void startContainer(String id) throws InterruptedException {
        var _ = call(() -> writing().startContainer(id(id)));
    }

    @Override
    public void stopContainer(String id, Duration gracePeriod) throws InterruptedException {
        var request =
                Cri.StopContainerRequest.newBuilder()
                        .setContainerId(id)
                        .setTimeout(gracePeriod.toSeconds());
        var _ = find(() -> runtime(WRITE_TIMEOUT.plus(gracePeriod)).stopContainer(request.build()));
    }

    @Override
    public void removeContainer(String id) throws InterruptedException {
        remove(() -> writing().removeContainer(id(id)));
    }

    @Override
    public Optional<Cri.ContainerStatus> findContainer(String id) throws InterruptedException {
        return find(() -> reading().containerStatus(id(id)).getStatus());
    }

    @Override
    public List<Cri.Container> containers(Map<String, String> labels) throws InterruptedException {
        return lists.containers(labels);
    }

    private List<Cri.Container> listContainers(Map<String, String> labels)
            throws InterruptedException {
        var filter = Cri.ContainerFilter.newBuilder().putAllLabelSelector(labels);
        var request = Cri.ListContainersRequest.newBuilder().setFilter(filter).build();
        return call(() -> reading().listContainers(request)).getContainersList();
    }

    @Override
    public void updateResources(String id, Cri.LinuxContainerResources resources)
            throws InterruptedException {
        var request =
                Cri.UpdateContainerResourcesRequest.newBuilder()
                        .setContainerId(id)
                        .setLinux(resources);
        var _ = call(() -> writing().updateContainerResources(request.build()));
    }

    @Override
    public List<Cri.ContainerStats> containerStats() throws InterruptedException {
        return call(() -> reading().listContainerStats(EMPTY)).getStatsList();
    }

    @Override
    public List<Cri.FilesystemUsage> imageFileSystems() throws InterruptedException {
        return call(() -> imageService(READ_TIMEOUT).imageFsInfo(EMPTY)).getImageFilesystemsList();
    }

    @Override
    public void reopenLog(String containerId) throws InterruptedException {
        var _ = call(() -> writing().reopenContainerLog(id(containerId)));
    }

    @Override
    public Cri.ExecSyncResponse execSync(String containerId, List<String> command, Duration timeout)
            throws InterruptedException {
        var request =
                Cri.ExecSyncRequest.newBuilder()
                        .setContainerId(containerId)
                        .addAllCmd(command)
                        .setTimeout(timeout.toSeconds());
        return call(() -> runtime(WRITE_TIMEOUT.plus(timeout)).execSync(request.build()));
    }

    @Override
    public String exec(Cri.ExecRequest request) throws InterruptedException {
        return call(() -> reading().exec(request)).getUrl();
    }

    @Override
    public String attach(Cri.AttachRequest request) throws InterruptedException {
        return call(() -> reading().attach(request)).getUrl();
    }

    @Override
    public String portForward(Cri.PortForwardRequest request) throws InterruptedException {
        return call(() -> reading().portForward(request)).getUrl();
    }

    @Override
    public void followEvents(Consumer<Cri.ContainerEventResponse> listener)
            throws InterruptedException {
        var _ =
                call(() -> {
                    RuntimeServiceGrpc.newBlockingStub(channel)
                            .getContainerEvents(EMPTY)
                            .forEachRemaining(listener);
                    return EMPTY;
                });
    }

    @Override
    public Path socket() {
        return socket;
    }

    @Override
    public List<Cri.Image> images() throws InterruptedException {
        return call(() -> imageService(READ_TIMEOUT).listImages(EMPTY)).getImagesList();
    }

    @Override
    public Optional<Cri.Image> findImage(String reference) throws InterruptedException {
        var image = Cri.ImageSpec.newBuilder().setImage(reference);
        var request = Cri.ImageStatusRequest.newBuilder().setImage(image).build();
        return find(() -> imageService(READ_TIMEOUT).imageStatus(request))
                .filter(Cri.ImageStatusResponse::hasImage)
                .map(Cri.ImageStatusResponse::getImage);
    }

    @Override
    public Optional<String> findSandboxImage() throws InterruptedException {
        return configuration().findSandboxImage();
    }

    @Override
    public Optional<Path> findRegistryDirectory() throws InterruptedException {
        return configuration().findRegistryDirectory();
    }

    @Override
    public boolean isCdiDisabled() throws InterruptedException {
        return configuration().isCdiDisabled();
    }

    public ContainerdConfig configuration() throws InterruptedException {
        var request = Cri.StatusRequest.newBuilder().setVerbose(true).build();
        String config = call(() -> reading().status(request)).getInfoOrDefault("config", "{}");
        return ContainerdConfig.parse(config);
    }

    @Override
    public void removeImage(String id) throws InterruptedException {
        var request =
                Cri.RemoveImageRequest.newBuilder()
                        .setImage(Cri.ImageSpec.newBuilder().setImage(id))
                        .build();
        var _ = call(() -> imageService(PULL_TIMEOUT).removeImage(request));
    }

    @Override
    public String pullImage(Cri.PullImageRequest request) throws InterruptedException {
        return call(() -> imageService(PULL_TIMEOUT).pullImage(request)).getId();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private RuntimeServiceGrpc.RuntimeServiceBlockingStub reading() {
        return runtime(READ_TIMEOUT);
    }

    private RuntimeServiceGrpc.RuntimeServiceBlockingStub writing() {
        return runtime(WRITE_TIMEOUT);
    }

    private RuntimeServiceGrpc.RuntimeServiceBlockingStub runtime(Duration timeout) {
        return RuntimeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout);
    }

    private ImageServiceGrpc.ImageServiceBlockingStub imageService(Duration timeout) {
        return ImageServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout);
    }

    private static Cri.IdRequest id(String id) {
        return Cri.IdRequest.newBuilder().setId(id).build();
    }

    /** Deletes the {@link LeakedTasks} that prevent a removal, each at most once. */
    private void remove(Supplier<Cri.Empty> removal) throws InterruptedException {
        var deleted = new HashSet<String>();
        while (true) {
            try {
                var _ = find(removal);
                return;
            } catch (CriException e) {
                String id = LeakedTasks.findIn(e).orElseThrow(() -> e);
                if (!deleted.add(id)) {
                    throw e;
                }
                var _ = find(() -> LeakedTasks.delete(channel, id, WRITE_TIMEOUT));
                log.atInfo().addKeyValue("container", id).log("leaked containerd task deleted");
            }
        }
    }

    private <T> Optional<T> find(Supplier<T> call) throws InterruptedException {
        return unless(CriException.Kind.NOT_FOUND, call);
    }

    private <T> Optional<T> unless(CriException.Kind expected, Supplier<T> call)
            throws InterruptedException {
        try {
            return Optional.of(call(call));
        } catch (CriException e) {
            if (e.kind() == expected) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private <T> T call(Supplier<T> call) throws InterruptedException {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted in a call to the container runtime");
            }
            throw translate(e.getStatus());
        }
    }

    private CriException translate(Status status) {
        String description = Objects.requireNonNullElse(status.getDescription(), "");
        if (status.getCode() == Status.Code.UNAVAILABLE && status.getCause() != null) {
            // gRPC would wait up to two minutes before it connects again.
            channel.resetConnectBackoff();
            description = "cannot reach " + socket + ": " + status.getCause().getMessage();
        }
        var kind =
                switch (status.getCode()) {
                    case NOT_FOUND -> CriException.Kind.NOT_FOUND;
                    case UNIMPLEMENTED -> CriException.Kind.UNIMPLEMENTED;
                    case DEADLINE_EXCEEDED -> CriException.Kind.DEADLINE_EXCEEDED;
                    case RESOURCE_EXHAUSTED -> CriException.Kind.RESOURCE_EXHAUSTED;
                    case UNAVAILABLE -> CriException.Kind.UNAVAILABLE;
                    default -> CriException.Kind.OTHER;
                };
        var code = new StringBuilder();
        for (String word : status.getCode().name().split("_", -1)) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return new CriException(kind, code.toString(), description);
    }
}
