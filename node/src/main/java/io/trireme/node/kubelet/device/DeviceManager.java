package io.trireme.node.kubelet.device;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.deviceplugin.DeviceAllocator;
import io.trireme.node.kubelet.deviceplugin.DevicePlugins;
import io.trireme.node.kubelet.dra.DraDrivers;
import io.trireme.node.kubelet.dra.PreparedClaims;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.plugin.SocketServer;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.runtime.RuntimeInfo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The devices of this node's pods. Calls for one pod must not overlap; other pods' may. */
public final class DeviceManager implements AutoCloseable {
    /**
     * @param call the limit of each call to a plugin
     * @param wipe the time after which the ResourceSlices of a gone driver are deleted
     */
    public record Timeouts(Duration call, Duration wipe) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(45), Duration.ofSeconds(30));
    }

    private final EventRecorder events;
    private final Runnable changed;
    private final DevicePlugins plugins;
    private final DeviceAllocator allocator;
    private final DraDrivers drivers;
    private final PreparedClaims claims;
    private final SocketServer podResources;

    /**
     * @param changed called when the available devices or their health may have changed; must not
     *     block
     */
    public DeviceManager(Path root, NodeContext context, Timeouts timeouts, Runnable changed) {
        this.events = context.events();
        this.changed = changed;
        this.plugins = new DevicePlugins(root, context.eventLoops(), timeouts.call(), changed);
        this.allocator = new DeviceAllocator(root, plugins);
        this.drivers = new DraDrivers(context, timeouts.call(), timeouts.wipe(), changed);
        this.claims = new PreparedClaims(root, context.client(), drivers);
        this.podResources =
                new SocketServer(root.resolve("pod-resources/kubelet.sock"), context.eventLoops());
    }

    /**
     * Restores the pods' records and lets plugins register. Call it before any pod's setup.
     *
     * @param pods empty until the kubelet has listed its pods
     */
    public void start(
            PluginRegistry registry, Set<String> podsOnDisk, Supplier<Optional<List<Pod>>> pods) {
        allocator.restore(podsOnDisk);
        claims.restore(podsOnDisk);
        plugins.start(registry);
        drivers.start(registry);
        var lister = new PodResourcesService(pods, plugins, allocator, claims);
        podResources.start(lister, lister.asV1alpha1());
    }

    /** Adds the resources of device plugins to the Node's status. For one thread. */
    public void advertise(NodeStatus status) {
        plugins.advertise(status);
    }

    public boolean isNeededBy(Pod pod) {
        return allocator.isNeededBy(pod) || claims.isNeededBy(pod);
    }

    /** Whether a DRA driver may still have to unprepare a claim of the pod. */
    public boolean holdsClaims(Pod pod) {
        return claims.isHeldBy(pod.getMetadata().getUid());
    }

    /**
     * Sets {@code allocatedResourcesStatus}; as in Kubernetes, not for init containers. A pod that
     * has released its devices keeps their last health, which may explain its failure.
     */
    public void reportHealth(Pod pod, PodStatus status, PodStatus previous) {
        for (var container : pod.getSpec().getContainers()) {
            String name = container.getName();
            var resources = new TreeMap<String, ResourceStatus>();
            Consumer<ResourceStatus> put = resource -> resources.put(resource.getName(), resource);
            findContainer(previous, name)
                    .ifPresent(last -> last.getAllocatedResourcesStatus().forEach(put));
            claims.healthOf(pod, container).forEach(put);
            allocator
                    .allocationsOf(pod, name)
                    .forEach(one -> plugins.findHealth(one).ifPresent(put));
            findContainer(status, name)
                    .ifPresent(own ->
                            own.setAllocatedResourcesStatus(List.copyOf(resources.values())));
        }
    }

    private static Optional<ContainerStatus> findContainer(PodStatus status, String name) {
        return status.getContainerStatuses().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst();
    }

    /** Prepares a pod's devices before each new sandbox, or returns why it has to wait. */
    public Optional<Problem> prepare(Pod pod, RuntimeInfo runtime) throws InterruptedException {
        if (claims.isNeededBy(pod) && !runtime.supportsCdi()) {
            return Optional.of(
                    new Problem(
                            "UnsupportedField",
                            "The pod cannot start: spec.resourceClaims needs containerd 1.7 or later, with enable_cdi = true"));
        }
        try {
            allocator.allocate(pod);
        } catch (DeviceException e) {
            return Optional.of(
                    new Problem(
                            "FailedAllocateDevices",
                            "Failed to allocate devices: " + e.getMessage()));
        }
        try {
            claims.prepare(pod);
        } catch (DeviceException e) {
            return Optional.of(
                    new Problem(
                            "FailedPrepareDynamicResources",
                            "Failed to prepare dynamic resources: " + e.getMessage()));
        }
        if (!runtime.supportsCdi() && allocator.hasCdiDevices(pod)) {
            // Many plugins return the same devices as device nodes too, so the pod may work.
            events.warning(
                    pod,
                    "UnsupportedField",
                    "The CDI devices of device plugins are ignored: they need containerd 1.7 or later, with enable_cdi = true");
        }
        return Optional.empty();
    }

    /**
     * Adds the prepared devices to a container that is about to be created.
     *
     * @throws ContainerConfigException if a plugin fails or a record is unreadable
     */
    public Cri.ContainerConfig configure(Pod pod, Cri.ContainerConfig config)
            throws InterruptedException {
        var builder = config.toBuilder();
        try {
            allocator.configure(pod, config.getMetadata().getName(), builder);
            claims.configure(pod, config.getMetadata().getName(), builder);
        } catch (DeviceException e) {
            throw new ContainerConfigException(e.getMessage(), e);
        }
        return builder.build();
    }

    /**
     * Frees the devices of a pod in which nothing runs, before its directory is removed.
     *
     * @throws DeviceException if something remains; another call goes on from there
     */
    public void release(Pod pod) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        if (allocator.release(uid)) {
            changed.run();
        }
        boolean held = holdsClaims(pod);
        try {
            claims.unprepare(uid);
        } catch (DeviceException e) {
            // A pod that was deleted while the agent was down may have left no name.
            if (!pod.getMetadata().getName().isEmpty()) {
                events.warning(pod, "FailedUnprepareDynamicResources", e.getMessage());
            }
            throw e;
        }
        if (held) {
            changed.run();
        }
    }

    @Override
    public void close() {
        podResources.close();
        drivers.close();
        plugins.close();
    }
}
