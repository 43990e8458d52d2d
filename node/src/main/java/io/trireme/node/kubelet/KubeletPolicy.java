package io.trireme.node.kubelet;

import io.trireme.api.pod.Amounts;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.eviction.Signal;
import io.trireme.node.kubelet.fence.Watchdog;
import io.trireme.node.kubelet.fence.WatchdogSource;
import io.trireme.node.kubelet.image.ImageFiles;
import io.trireme.node.kubelet.image.ImageGcConfig;
import io.trireme.node.kubelet.pod.HugePages;
import io.trireme.node.kubelet.pod.Sysctls;
import io.trireme.node.kubelet.shutdown.ShutdownConfig;

import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings by which the kubelet manages its machine.
 *
 * @param manifestDirectory holds the manifests of static pods
 * @param reserved the resources that are kept from pods, for the agent and the system together
 * @param fenceWatchdog resets the machine if the enforcer of fenced pods fails
 * @param watchdogs is asked only if the cluster has {@code node-fence: watchdog}
 */
public record KubeletPolicy(
        Optional<Path> manifestDirectory,
        EvictionConfig eviction,
        Amounts reserved,
        ImageGcConfig imageGc,
        ShutdownConfig shutdown,
        Sysctls sysctls,
        Optional<Watchdog> fenceWatchdog,
        WatchdogSource watchdogs,
        ImageFiles imageFiles) {

    /** The amounts by which the node's allocatable resources are less than its capacity. */
    public Amounts unallocatable(Amounts capacity) {
        var margins = new TreeMap<String, Long>();
        margins.put(
                Amounts.MEMORY,
                eviction.hardLevel(Signal.MEMORY, capacity.amount(Amounts.MEMORY))
                        + HugePages.in(capacity).bytes(capacity));
        margins.put(
                "ephemeral-storage",
                eviction.hardLevel(Signal.NODE_FS, capacity.amount("ephemeral-storage")));
        return reserved.plus(new Amounts(margins));
    }
}
