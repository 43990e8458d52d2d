package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.api.pod.Amounts;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.quota.PodAmounts;
import io.trireme.client.json.ObjectCodec;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What pods ask for of one resource, which utilization is a part of.
 *
 * @param milliByPod thousandths, by the pod's name
 * @param problem why a pod's request is not known, in Kubernetes' words; empty if all are
 */
record PodRequests(SortedMap<String, Long> milliByPod, String problem) {
    /**
     * @param container the only one that counts; empty for all
     */
    static PodRequests of(List<Pod> pods, String resource, String container) {
        var requests = new TreeMap<String, Long>();
        for (Pod pod : pods) {
            String name = pod.getMetadata().getName();
            if (container.isEmpty() && hasOwnRequests(pod)) {
                Quantity whole =
                        PodAmounts.requests((ObjectNode) ObjectCodec.toTree(pod)).get(resource);
                if (whole == null) {
                    return unknown("missing pod-level request for " + resource + " in Pod " + name);
                }
                requests.put(name, whole.milliValue());
                continue;
            }
            List<Container> counted =
                    lasting(pod).stream()
                            .filter(one -> container.isEmpty() || one.getName().equals(container))
                            .toList();
            if (counted.isEmpty() && !container.isEmpty()) {
                return unknown("container " + container + " not found in Pod " + name);
            }
            long sum = 0;
            for (Container one : counted) {
                var amount = requests(one.getResources()).get(resource);
                if (amount == null) {
                    return unknown(
                            "missing request for %s in container %s of Pod %s"
                                    .formatted(resource, one.getName(), name));
                }
                sum = Amounts.saturatedSum(sum, Quantity.parse(amount.toString()).milliValue());
            }
            requests.put(name, sum);
        }
        return new PodRequests(requests, "");
    }

    private static PodRequests unknown(String problem) {
        return new PodRequests(new TreeMap<>(), problem);
    }

    /** Whether the pod asks as a whole (KEP-2837). */
    private static boolean hasOwnRequests(Pod pod) {
        return !requests(pod.getSpec().getResources()).isEmpty();
    }

    /** Containers, and sidecars that run as long. */
    private static List<Container> lasting(Pod pod) {
        List<Container> lasting = new ArrayList<>(pod.getSpec().getContainers());
        if (pod.getSpec().getInitContainers() != null) {
            pod.getSpec().getInitContainers().stream()
                    .filter(one -> "Always".equals(one.getRestartPolicy()))
                    .forEach(lasting::add);
        }
        return lasting;
    }

    private static Map<String, io.fabric8.kubernetes.api.model.Quantity> requests(
            ResourceRequirements resources) {
        return resources == null || resources.getRequests() == null
                ? Map.of()
                : resources.getRequests();
    }
}
