package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.PodStatus;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * One sandbox of a pod.
 *
 * @param addresses the pod's addresses; empty in the node's network and after a stop
 */
public record SandboxInstance(String id, int attempt, boolean ready, List<String> addresses) {
    /** The first address of each family. The API rejects a status with more. */
    List<String> podIps() {
        var byFamily = new LinkedHashMap<Boolean, String>();
        addresses.forEach(address -> byFamily.putIfAbsent(isIpv6(address), address));
        return List.copyOf(byFamily.values());
    }

    /**
     * Puts the primary address first: the one that the pod has reported, or else one of the node's
     * primary family. The runtime's order depends only on its own settings.
     */
    SandboxInstance withPrimaryFirst(PodStatus reported, String nodeAddress) {
        var order =
                Comparator.comparing((String address) -> !address.equals(reported.getPodIP()))
                        .thenComparing(address -> isIpv6(address) != isIpv6(nodeAddress));
        return new SandboxInstance(id, attempt, ready, addresses.stream().sorted(order).toList());
    }

    private static boolean isIpv6(String address) {
        return address.contains(":");
    }
}
