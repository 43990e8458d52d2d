package io.trireme.node.policy;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A pod on this node's pod network.
 *
 * @param addresses empty while they are unknown
 */
record LocalPod(Pod pod, List<InetAddress> addresses) {
    static LocalPod of(Pod pod, List<String> addresses) {
        return new LocalPod(
                pod,
                addresses.stream().map(IpPrefix::parseAddress).flatMap(Optional::stream).toList());
    }

    /**
     * Joins both sources so that an address has at most one pod. The kubelet knows the addresses
     * first, and the API the labels. An address that only the statuses of two pods name has none.
     *
     * @param reported by the kubelet, oldest first
     */
    static List<LocalPod> merge(List<Pod> stored, List<LocalPod> reported) {
        var pods = new LinkedHashMap<String, LocalPod>();
        var holders = new HashMap<InetAddress, String>();
        Set<String> reportedUids = reported.stream().map(LocalPod::uid).collect(Collectors.toSet());
        for (Pod pod : stored) {
            // The labels of a mirror pod can be edited; those of its manifest count. Any user can
            // create a mirror pod that names any uid, so it must not replace that pod.
            String nodeUid = PodOrigin.nodeUid(pod);
            boolean superseded =
                    !nodeUid.equals(pod.getMetadata().getUid()) && reportedUids.contains(nodeUid);
            if (TrafficPolicy.canSelect(pod) && !superseded) {
                LocalPod local = of(pod, TrafficPolicy.addressesOf(pod));
                pods.put(local.uid(), local);
                local.addresses()
                        .forEach(address -> holders.merge(address, local.uid(), (_, _) -> ""));
            }
        }
        for (LocalPod report : reported) {
            pods.merge(
                    report.uid(),
                    report,
                    (known, _) -> new LocalPod(known.pod(), report.addresses()));
            report.addresses().forEach(address -> holders.put(address, report.uid()));
        }
        var merged = new ArrayList<LocalPod>();
        pods.forEach((uid, local) ->
                merged.add(
                        new LocalPod(
                                local.pod(),
                                local.addresses().stream()
                                        .filter(address -> holders.get(address).equals(uid))
                                        .toList())));
        return merged;
    }

    String uid() {
        return pod.getMetadata().getUid();
    }
}
