package io.trireme.node.kubelet.deviceplugin;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.NamedLocks;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.plugin.PodRecords;
import io.trireme.node.kubelet.pod.ExtendedResources;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.ResourceLimits;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The assignment of device plugins' devices to containers. Calls for one pod must not overlap. */
public final class DeviceAllocator {
    private final DevicePlugins plugins;
    private final PodRecords<DeviceAllocation> records;
    private final NamedLocks resourceLocks = new NamedLocks();

    public DeviceAllocator(Path kubeletDirectory, DevicePlugins plugins) {
        this.plugins = plugins;
        this.records = new PodRecords<>(kubeletDirectory, "devices.json", DeviceAllocation[].class);
    }

    public void restore(Set<String> podUids) {
        records.restore(podUids);
    }

    /** Whether the pod requests a resource of some plugin. */
    public boolean isNeededBy(Pod pod) {
        return !resourcesOf(pod).isEmpty();
    }

    /** Sorted, so that no two pods each hold a resource for which the other waits. */
    private List<String> resourcesOf(Pod pod) {
        return plugins.resources().stream()
                .filter(resource -> PodResources.limits(pod).amount(resource) > 0)
                .filter(resource -> !ExtendedResources.isFromClaim(pod, resource))
                .toList();
    }

    /**
     * Allocates the devices of a pod in which nothing runs. The plugin is called even if the pod
     * keeps its devices, because a reboot can change their paths.
     */
    public void allocate(Pod pod) throws InterruptedException {
        for (String resource : resourcesOf(pod)) {
            try {
                resourceLocks.runLocked(resource, () -> allocate(pod, resource));
            } catch (DeviceException | PluginException e) {
                throw new DeviceException("device plugin " + resource, e);
            }
        }
    }

    private void allocate(Pod pod, String resource) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        DevicePlugin plugin = plugins.require(resource);
        var available = new TreeSet<>(plugin.healthyIds());
        idsOf(records.ofOthers(uid), resource).forEach(available::remove);
        var allocations = new ArrayList<>(records.of(uid));
        allocations.removeIf(allocation -> allocation.resource().equals(resource));
        // Later containers use an init container's devices first, as the scheduler assumes.
        var reusable = new TreeSet<String>();
        for (var container : PodContainer.of(pod)) {
            long count =
                    Amounts.of(ResourceLimits.requirements(container.spec()).getLimits())
                            .amount(resource);
            if (count == 0) {
                continue;
            }
            List<String> earlier = idsOf(allocationsOf(pod, container.name()), resource);
            List<String> ids =
                    choose(
                            plugin,
                            available,
                            Stream.concat(reusable.stream(), earlier.stream()),
                            count);
            allocations.add(
                    new DeviceAllocation(
                            container.name(),
                            resource,
                            ids,
                            DeviceAllocation.encode(plugin.allocate(ids)),
                            plugin.requiresPreStart()));
            if (container.role() == PodContainer.Role.INIT) {
                reusable.addAll(ids);
            } else {
                ids.forEach(available::remove);
            }
        }
        records.write(uid, allocations);
    }

    /** Takes the pod's own devices first, then those that the plugin prefers, then any. */
    private static List<String> choose(
            DevicePlugin plugin, Set<String> available, Stream<String> own, long count)
            throws InterruptedException {
        if (count > available.size()) {
            throw new DeviceException(
                    "not enough healthy, unused devices: requested %d, available %d"
                            .formatted(count, available.size()));
        }
        var ranked = new LinkedHashSet<>(own.filter(available::contains).toList());
        if (ranked.size() < count) {
            ranked.addAll(plugin.preferred(available, ranked, (int) count));
            ranked.addAll(available);
        }
        return ranked.stream().filter(available::contains).limit(count).toList();
    }

    private static List<String> idsOf(List<DeviceAllocation> allocations, String resource) {
        return allocations.stream()
                .filter(allocation -> allocation.resource().equals(resource))
                .flatMap(allocation -> allocation.ids().stream())
                .toList();
    }

    /** Any thread may call it. */
    public List<DeviceAllocation> allocationsOf(Pod pod, String container) {
        return records.of(pod.getMetadata().getUid()).stream()
                .filter(allocation -> allocation.container().equals(container))
                .toList();
    }

    /** Adds a container's devices. It needs only the plugins that ask for a call before a start. */
    public void configure(Pod pod, String container, Cri.ContainerConfig.Builder config)
            throws InterruptedException {
        records.requireReadable(pod.getMetadata().getUid());
        for (var allocation : allocationsOf(pod, container)) {
            try {
                if (allocation.preStart()) {
                    plugins.require(allocation.resource()).preStart(allocation.ids());
                }
                ContainerEdits.apply(allocation.edits(), config);
            } catch (DeviceException | PluginException e) {
                throw new DeviceException("device plugin " + allocation.resource(), e);
            }
        }
    }

    public boolean hasCdiDevices(Pod pod) {
        return records.of(pod.getMetadata().getUid()).stream()
                .anyMatch(allocation -> allocation.edits().getCdiDevicesCount() > 0);
    }

    /** Returns whether the pod had devices. */
    public boolean release(String podUid) {
        boolean held = !records.of(podUid).isEmpty();
        records.write(podUid, List.of());
        return held;
    }
}
