package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.cri.v1.Cri;

import java.util.List;

/**
 * The page sizes of which the node has huge pages. Only those are limited, so a node without any
 * needs no {@code hugetlb} controller.
 *
 * @param resources such as {@code hugepages-2Mi}
 */
public record HugePages(List<String> resources) {
    public static final String PREFIX = "hugepages-";

    public static HugePages in(Amounts amounts) {
        return new HugePages(
                amounts.byName().keySet().stream()
                        .filter(name -> name.startsWith(PREFIX) && amounts.amount(name) > 0)
                        .toList());
    }

    public long bytes(Amounts amounts) {
        return resources.stream().mapToLong(amounts::amount).sum();
    }

    public List<Cri.HugepageLimit> limitsOf(Pod pod) {
        return limits(PodResources.limits(pod));
    }

    /** Adds a container's own limits, or else those of its pod. */
    public Cri.ContainerConfig limit(Pod pod, Container container, Cri.ContainerConfig config) {
        var own = Amounts.of(ResourceLimits.requirements(container).getLimits());
        var limited =
                config.getLinux().getResources().toBuilder()
                        .addAllHugepageLimits(limits(ResourceLimits.podLevelLimits(pod).with(own)));
        return config.toBuilder()
                .setLinux(config.getLinux().toBuilder().setResources(limited))
                .build();
    }

    /** A size without a limit gets zero. The kernel writes {@code 2Mi} as {@code 2MB}. */
    private List<Cri.HugepageLimit> limits(Amounts amounts) {
        return resources.stream()
                .map(name ->
                        Cri.HugepageLimit.newBuilder()
                                .setPageSize(name.substring(PREFIX.length()).replace('i', 'B'))
                                .setLimit(amounts.amount(name))
                                .build())
                .toList();
    }
}
