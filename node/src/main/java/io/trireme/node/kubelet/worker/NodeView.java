package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.client.informer.Informer;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.status.NodeStatusReporter;
import io.trireme.node.network.NetworkGate;

import java.nio.file.Path;
import java.util.Map;

/**
 * The node as its pod workers see it.
 *
 * @param reporter knows the node's pressure, and the Node before it is registered
 */
public record NodeView(
        KubeletPolicy policy,
        Amounts capacity,
        Map<String, Quantity> allocatable,
        Path cgroupMount,
        Informer<Node> informer,
        NodeStatusReporter reporter,
        NetworkGate network) {
    /**
     * The limits of all pods together. The eviction margin stays within them, to be used up first.
     */
    ResourceLimits podLimits() {
        Amounts left = capacity.minus(policy.reserved());
        boolean limited = policy.reserved().amount(Amounts.MEMORY) > 0;
        return ResourceLimits.of(
                left.amount(Amounts.CPU), 0, limited ? left.amount(Amounts.MEMORY) : 0);
    }
}
