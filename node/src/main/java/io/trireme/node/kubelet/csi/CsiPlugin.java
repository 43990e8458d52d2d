package io.trireme.node.kubelet.csi;

import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.csi.v1.NodeGrpc;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.plugin.PluginSocket;

import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The node service of a CSI driver, with what it reported when it registered. */
public record CsiPlugin(
        String name,
        PluginSocket socket,
        Csi.NodeGetInfoResponse info,
        Set<RPC.Type> capabilities) {
    /** The stock kubelet's limit for each call. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    static CsiPlugin query(String name, PluginSocket socket) throws InterruptedException {
        var empty = Csi.Empty.getDefaultInstance();
        var info = socket.call(NodeGrpc::newBlockingStub, TIMEOUT, node -> node.nodeGetInfo(empty));
        var capabilities =
                socket.call(
                        NodeGrpc::newBlockingStub,
                        TIMEOUT,
                        node -> node.nodeGetCapabilities(empty));
        return new CsiPlugin(
                name,
                socket,
                info,
                capabilities.getCapabilitiesList().stream()
                        .map(capability -> capability.getRpc().getType())
                        .collect(Collectors.toUnmodifiableSet()));
    }

    public boolean supports(RPC.Type capability) {
        return capabilities.contains(capability);
    }

    /**
     * @throws PluginException if the call fails or takes more than two minutes
     */
    public <T> T call(Function<NodeGrpc.NodeBlockingStub, T> method) throws InterruptedException {
        return socket.call(NodeGrpc::newBlockingStub, TIMEOUT, method);
    }

    SortedMap<String, String> topology() {
        return new TreeMap<>(info.getAccessibleTopology().getSegmentsMap());
    }
}
