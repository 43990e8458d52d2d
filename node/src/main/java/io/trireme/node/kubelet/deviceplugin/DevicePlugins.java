package io.trireme.node.kubelet.deviceplugin;

import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceHealth;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.trireme.api.text.GoText;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.RegisterRequest;
import io.trireme.node.kubelet.deviceplugin.v1beta1.RegistrationGrpc;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.plugin.RegistrationException;
import io.trireme.node.kubelet.plugin.SocketServer;
import io.trireme.node.kubelet.status.Machine;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The device plugins by resource name. A resource's latest registration replaces the one before.
 */
public final class DevicePlugins implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DevicePlugins.class);
    private static final String VERSION = "v1beta1";

    /** Admission checks the capacity, so pods that are bound during a plugin's restart need it. */
    private static final Duration CAPACITY_GRACE = Duration.ofMinutes(5);

    /** A plugin whose list flaps must not flood the API server with Node updates. */
    private static final Duration REPORT_PAUSE = Duration.ofSeconds(1);

    private record Watched(DevicePlugin plugin, Thread thread) {}

    private final Path directory;
    private final EventLoopGroup eventLoops;
    private final Duration timeout;
    private final Runnable changed;
    private final KnownResources known;
    private final SocketServer server;
    private final Wakeup listChanged = new Wakeup();
    private final Tasks tasks = new Tasks();
    private final Map<String, Watched> byResource = new ConcurrentHashMap<>();

    /** By resource, from its latest list. As in Kubernetes, it outlasts the plugin's connection. */
    private final Map<String, Set<String>> unhealthyIds = new ConcurrentHashMap<>();

    /** For resources without a plugin. Only {@link #advertise} uses it. */
    private final Map<String, Deadline> capacityExpiry = new HashMap<>();

    /**
     * @param timeout of each call to a plugin
     * @param changed called when a device list has changed; must not block
     */
    public DevicePlugins(
            Path kubeletDirectory, EventLoopGroup eventLoops, Duration timeout, Runnable changed) {
        this.directory = kubeletDirectory.resolve("device-plugins");
        this.eventLoops = eventLoops;
        this.timeout = timeout;
        this.changed = changed;
        this.known = new KnownResources(kubeletDirectory.resolve("device-resources"));
        this.server = new SocketServer(directory.resolve("kubelet.sock"), eventLoops);
    }

    public void start(PluginRegistry registry) {
        known.restore();
        tasks.start("device-changes", this::reportChanges);
        removeSockets();
        server.start(new RegistrationService());
        registry.addHandler(
                "DevicePlugin",
                found -> register(found.name(), found.versions(), found.socket())::interrupt);
    }

    private void reportChanges() throws InterruptedException {
        while (true) {
            listChanged.await(Duration.ofHours(1));
            changed.run();
            Thread.sleep(REPORT_PAUSE);
        }
    }

    /** The loss of its socket is a plugin's signal to register again. */
    private void removeSockets() {
        try (var sockets =
                Files.find(Files.createDirectories(directory), 1, (_, file) -> file.isOther())) {
            for (Path socket : sockets.toList()) {
                Files.deleteIfExists(socket);
            }
        } catch (IOException | UncheckedIOException e) {
            log.atWarn()
                    .addKeyValue("reason", e.toString())
                    .log("cannot remove the sockets of device plugins");
        }
    }

    private Thread register(String resource, List<String> versions, PluginSocket socket) {
        if (!versions.contains(VERSION)) {
            throw new RegistrationException("none of the versions " + versions + " is " + VERSION);
        }
        known.add(resource);
        var plugin = new DevicePlugin(socket, timeout);
        Runnable listed =
                () -> {
                    plugin.findUnhealthyIds().ifPresent(ids -> unhealthyIds.put(resource, ids));
                    listChanged.signal();
                };
        Thread thread = tasks.start("device-plugin-" + resource, () -> plugin.watch(listed));
        Watched replaced = byResource.put(resource, new Watched(plugin, thread));
        if (replaced != null) {
            replaced.thread().interrupt();
        }
        listChanged.signal();
        return thread;
    }

    /** Includes the resources whose plugin is away. */
    public SortedSet<String> resources() {
        return known.names();
    }

    public List<String> healthyIds(String resource) {
        return findConnected(resource).map(DevicePlugin::healthyIds).orElse(List.of());
    }

    /** Empty until the plugin has listed its devices for this run of the agent. */
    public Optional<ResourceStatus> findHealth(DeviceAllocation allocation) {
        return Optional.ofNullable(unhealthyIds.get(allocation.resource()))
                .map(unhealthy -> health(allocation, unhealthy));
    }

    private static ResourceStatus health(DeviceAllocation allocation, Set<String> unhealthy) {
        var devices = new ArrayList<ResourceHealth>();
        for (String id : allocation.ids()) {
            var device = new ResourceHealth();
            device.setResourceID(id);
            device.setHealth(unhealthy.contains(id) ? "Unhealthy" : "Healthy");
            devices.add(device);
        }
        return new ResourceStatus(allocation.resource(), devices);
    }

    public Optional<DevicePluginApi.Topology> findTopology(String resource, String id) {
        return findConnected(resource)
                .map(plugin -> plugin.devices().get(id))
                .filter(DevicePluginApi.Device::hasTopology)
                .map(DevicePluginApi.Device::getTopology);
    }

    DevicePlugin require(String resource) {
        return findConnected(resource).orElseThrow(() -> new DeviceException("not connected"));
    }

    private Optional<DevicePlugin> findConnected(String resource) {
        return Optional.ofNullable(byResource.get(resource))
                .map(Watched::plugin)
                .filter(DevicePlugin::isConnected);
    }

    /** Sets the capacity and the allocatable amount of each resource. For one thread. */
    public void advertise(NodeStatus status) {
        for (String resource : resources()) {
            Optional<DevicePlugin> plugin = findConnected(resource);
            if (plugin.isPresent()) {
                capacityExpiry.remove(resource);
                status.getCapacity().put(resource, quantity(plugin.get().devices().size()));
            } else if (capacityExpiry
                    .computeIfAbsent(resource, _ -> Deadline.in(CAPACITY_GRACE))
                    .passed()) {
                status.getCapacity().put(resource, quantity(0));
            }
            status.getAllocatable().put(resource, quantity(healthyIds(resource).size()));
        }
    }

    private static Quantity quantity(int count) {
        return Machine.quantity(String.valueOf(count));
    }

    private final class RegistrationService extends RegistrationGrpc.RegistrationImplBase {
        @Override
        public void register(RegisterRequest request, StreamObserver<Empty> observer) {
            String resource = request.getResourceName();
            try {
                var _ =
                        DevicePlugins.this.register(
                                resource,
                                List.of(request.getVersion()),
                                socketOf(request.getEndpoint()));
                log.atInfo().addKeyValue("resource", resource).log("device plugin registered");
                SocketServer.respond(observer, Empty.getDefaultInstance());
            } catch (RegistrationException | InvalidPathException e) {
                log.atWarn()
                        .addKeyValue("resource", resource)
                        .addKeyValue("reason", e.getMessage())
                        .log("device plugin rejected");
                observer.onError(
                        Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
            }
        }

        private PluginSocket socketOf(String endpoint) {
            Path socket = Path.of(directory.toString(), endpoint).normalize();
            if (!socket.resolveSibling("").startsWith(directory.normalize())) {
                throw new RegistrationException(
                        "the endpoint " + GoText.quoted(endpoint) + " is not in " + directory);
            }
            return new PluginSocket(socket, eventLoops);
        }
    }

    @Override
    public void close() {
        server.close();
        tasks.close();
    }
}
