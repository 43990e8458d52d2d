package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The cgroup settings of a container or a pod.
 *
 * @param cpuShares on cgroup v1's scale, where 1024 is one core
 * @param cpuQuotaMicros per {@link #CPU_PERIOD_MICROS}; 0 means no limit
 * @param memoryBytes 0 means no limit
 */
public record ResourceLimits(long cpuShares, long cpuQuotaMicros, long memoryBytes) {
    public static final long CPU_PERIOD_MICROS = 100_000;
    private static final long CPU_QUOTA_MICROS_MIN = 1_000;
    private static final long CPU_SHARES_MIN = 2;
    private static final long CPU_SHARES_MAX = 262_144;

    /** A million cores: more than any limit needs, and less than the kernel's maximum. */
    private static final long MILLICORES_MAX = 1_000_000_000;

    public static ResourceLimits of(long cpuRequestMillis, long cpuLimitMillis, long memoryBytes) {
        long quota = Math.min(cpuLimitMillis, MILLICORES_MAX) * CPU_PERIOD_MICROS / 1000;
        return new ResourceLimits(
                Math.clamp(
                        Math.min(cpuRequestMillis, MILLICORES_MAX) * 1024 / 1000,
                        CPU_SHARES_MIN,
                        CPU_SHARES_MAX),
                quota == 0 ? 0 : Math.max(quota, CPU_QUOTA_MICROS_MIN),
                memoryBytes);
    }

    /** A container's own limits, or else those of its pod. */
    public static ResourceLimits ofContainer(Pod pod, Container container) {
        var limits = podLevelLimits(pod).with(Amounts.of(requirements(container).getLimits()));
        return of(
                Amounts.of(requirements(container).getRequests()).amount(Amounts.CPU),
                limits.amount(Amounts.CPU),
                limits.amount(Amounts.MEMORY));
    }

    /** A pod has a limit if it declares one, or if each of its containers does. */
    public static ResourceLimits ofPod(Pod pod) {
        return of(
                PodResources.requests(pod).amount(Amounts.CPU),
                podLimit(pod, Amounts.CPU),
                podLimit(pod, Amounts.MEMORY));
    }

    private static long podLimit(Pod pod, String resource) {
        boolean limited =
                podLevelLimits(pod).amount(resource) > 0
                        || Stream.concat(
                                        pod.getSpec().getInitContainers().stream(),
                                        pod.getSpec().getContainers().stream())
                                .map(container -> Amounts.of(requirements(container).getLimits()))
                                .allMatch(limits -> limits.amount(resource) > 0);
        return limited ? PodResources.limits(pod).amount(resource) : 0;
    }

    static Amounts podLevelLimits(Pod pod) {
        var resources = pod.getSpec().getResources();
        return resources == null ? Amounts.NONE : Amounts.of(resources.getLimits());
    }

    public ResourceLimits withoutLimits() {
        return new ResourceLimits(cpuShares, 0, 0);
    }

    public static ResourceRequirements requirements(Container container) {
        return requireNonNullElse(container.getResources(), new ResourceRequirements());
    }

    /** The resources, of "cpu" and "memory", in which an instance differs from the spec. */
    static Set<String> changedResources(
            Pod pod, PodContainer container, ContainerInstance instance) {
        if (!instance.status().getResources().hasLinux()) {
            return Set.of();
        }
        var actual = instance.status().getResources().getLinux();
        var desired = ofContainer(pod, container.spec());
        var changed = new TreeSet<String>();
        if (actual.getCpuShares() != desired.cpuShares
                || actual.getCpuQuota() != desired.cpuQuotaMicros) {
            changed.add("cpu");
        }
        if (actual.getMemoryLimitInBytes() != desired.memoryBytes
                || restartsForMemoryRequest(pod, container, instance)) {
            changed.add("memory");
        }
        return changed;
    }

    public static long memoryRequest(Container container) {
        return memoryRequest(requirements(container));
    }

    private static long memoryRequest(ResourceRequirements resources) {
        return Amounts.of(resources.getRequests()).amount(Amounts.MEMORY);
    }

    /**
     * A new memory request takes effect at once, unless the resize policy asks for a restart. If
     * the status shows it already, it took effect under an earlier policy.
     */
    private static boolean restartsForMemoryRequest(
            Pod pod, PodContainer container, ContainerInstance instance) {
        long desired = memoryRequest(container.spec());
        return container.restartsToResize(Amounts.MEMORY)
                && instance.annotation(RuntimeLabels.MEMORY_REQUEST)
                        .filter(atStart -> Long.parseLong(atStart) != desired)
                        .isPresent()
                && ContainerStatuses.find(pod.getStatus(), container.name())
                        .filter(status -> ContainerStatuses.runtimeId(status).equals(instance.id()))
                        .map(ContainerStatus::getResources)
                        .filter(reported -> memoryRequest(reported) == desired)
                        .isEmpty();
    }
}
