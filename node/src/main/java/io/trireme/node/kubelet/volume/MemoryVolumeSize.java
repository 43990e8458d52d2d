package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.node.kubelet.env.DownwardApi;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The size of an emptyDir in memory: the least of its sizeLimit, the pod's limit and the node's.
 */
final class MemoryVolumeSize {
    private static final BigDecimal BYTES_MAX = BigDecimal.valueOf(1L << 62);

    private MemoryVolumeSize() {}

    /** Returns 0 if none of the three is set. */
    static long bytes(Pod pod, EmptyDirVolumeSource source, Map<String, Quantity> nodeAllocatable) {
        return Stream.of(
                        DownwardApi.amount(source.getSizeLimit()),
                        podLimit(pod.getSpec()),
                        DownwardApi.amount(nodeAllocatable.get("memory")))
                .filter(limit -> limit.signum() > 0)
                .min(Comparator.naturalOrder())
                .map(limit -> limit.min(BYTES_MAX).setScale(0, RoundingMode.CEILING).longValue())
                .orElse(0L);
    }

    /** Returns zero if the pod has no limit of its own and some container has none. */
    private static BigDecimal podLimit(PodSpec spec) {
        if (limit(spec.getResources()).signum() > 0) {
            return limit(spec.getResources());
        }
        if (Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
                .anyMatch(container -> limit(container.getResources()).signum() == 0)) {
            return BigDecimal.ZERO;
        }
        BigDecimal running = BigDecimal.ZERO;
        BigDecimal peak = BigDecimal.ZERO;
        for (Container init : spec.getInitContainers()) {
            BigDecimal together = running.add(limit(init.getResources()));
            peak = peak.max(together);
            running = "Always".equals(init.getRestartPolicy()) ? together : running;
        }
        for (Container container : spec.getContainers()) {
            running = running.add(limit(container.getResources()));
        }
        return peak.max(running);
    }

    private static BigDecimal limit(ResourceRequirements resources) {
        return resources == null
                ? BigDecimal.ZERO
                : DownwardApi.amount(resources.getLimits().get("memory"));
    }
}
