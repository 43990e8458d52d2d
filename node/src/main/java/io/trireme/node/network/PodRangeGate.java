package io.trireme.node.network;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.Work;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.RestoredVersion;
import io.trireme.node.linux.IpPrefix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A gate that also finds the pods whose addresses are outside the node's ranges. A Node that is
 * deleted and registered again can get other ranges.
 */
public final class PodRangeGate implements NetworkGate {
    private record Sandbox(List<String> addresses, Runnable wake) {}

    private final NetworkGate next;
    private final Informer<Node> nodes;
    private final ObjectKey key;
    private final Path allocations;
    private final PreviousAddresses previous;
    private final Map<String, Sandbox> byPodUid = new ConcurrentHashMap<>();

    private PodRangeGate(NetworkGate next, Path ipamDirectory, NodeContext context) {
        this.next = next;
        this.nodes = context.informer(AgentWatch.OWN_NODE);
        this.key = ObjectKey.clusterScoped(context.nodeName());
        // The host-local plugin keeps a file for each address under the network's name.
        this.allocations = ipamDirectory.resolve("trireme");
        this.previous = new PreviousAddresses(allocations);
    }

    public static PodRangeGate open(NetworkGate next, Path ipamDirectory, NodeContext context) {
        var gate = new PodRangeGate(next, ipamDirectory, context);
        gate.nodes.addHandler(
                EventHandler.onChange(_ -> gate.byPodUid.values().forEach(gate::wakeIfStale)));
        return gate;
    }

    @Override
    public void update(Pod pod, List<String> addresses, Runnable wake) {
        next.update(pod, addresses, wake);
        if (addresses.isEmpty()) {
            byPodUid.remove(pod.getMetadata().getUid());
        } else {
            var sandbox = new Sandbox(addresses, wake);
            byPodUid.put(pod.getMetadata().getUid(), sandbox);
            wakeIfStale(sandbox);
        }
    }

    @Override
    public boolean mayStart(String podUid, boolean isStatic) throws InterruptedException {
        return next.mayStart(podUid, isStatic);
    }

    /** A pod that starts from the saved state gets its previous addresses. */
    @Override
    public void createSandbox(Pod pod, Work creation) throws IOException, InterruptedException {
        if (RestoredVersion.isOn(pod)) {
            var addresses = pod.getStatus().getPodIPs().stream().map(PodIP::getIp).toList();
            previous.create(addresses, ranges(), creation);
        } else {
            creation.run();
        }
    }

    private List<IpPrefix> ranges() {
        return nodes.find(key).map(node -> NodeNetwork.of(node).podRanges()).orElse(List.of());
    }

    /** An address from another CNI network is never stale: that network may ignore the ranges. */
    @Override
    public boolean isStale(String address) {
        List<IpPrefix> ranges = ranges();
        return !ranges.isEmpty()
                && IpPrefix.parseAddress(address)
                        .filter(ip -> ranges.stream().noneMatch(range -> range.contains(ip)))
                        .isPresent()
                && Files.exists(allocations.resolve(address));
    }

    private void wakeIfStale(Sandbox sandbox) {
        if (sandbox.addresses().stream().anyMatch(this::isStale)) {
            sandbox.wake().run();
        }
    }
}
