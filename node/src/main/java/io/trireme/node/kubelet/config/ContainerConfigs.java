package io.trireme.node.kubelet.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.VariableExpansion;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodPlan;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The runtime's configuration of a container. */
public final class ContainerConfigs {
    private static final int OOM_SCORE_GUARANTEED = -997;
    private static final int OOM_SCORE_BEST_EFFORT = 1000;

    /**
     * The parts of the configuration that are resolved on the node.
     *
     * @param targetId the container whose PID namespace an ephemeral container joins
     */
    public record Resolved(
            Cri.Image image,
            Map<String, String> environment,
            List<Cri.Mount> mounts,
            Optional<String> targetId) {}

    private final Path seccompDirectory;
    private final long nodeMemoryBytes;
    private final List<String> nodeMaskedPaths;

    /**
     * @param nodeMaskedPaths are masked besides the paths that every node has
     */
    public ContainerConfigs(
            Path seccompDirectory, long nodeMemoryBytes, List<String> nodeMaskedPaths) {
        this.nodeMaskedPaths = List.copyOf(nodeMaskedPaths);
        this.seccompDirectory = seccompDirectory;
        this.nodeMemoryBytes = nodeMemoryBytes;
    }

    /**
     * @throws ContainerConfigException if the container would break its {@code runAsNonRoot}
     */
    public Cri.ContainerConfig of(Pod pod, PodAction.Start start, Resolved resolved) {
        Container spec = start.container().spec();
        var config =
                Cri.ContainerConfig.newBuilder()
                        .setMetadata(
                                Cri.ContainerMetadata.newBuilder()
                                        .setName(spec.getName())
                                        .setAttempt(start.attempt()))
                        .setImage(
                                Cri.ImageSpec.newBuilder()
                                        .setImage(resolved.image().getId())
                                        .setUserSpecifiedImage(spec.getImage()))
                        .addAllCommand(
                                VariableExpansion.expandAll(
                                        spec.getCommand(), resolved.environment()))
                        .addAllArgs(
                                VariableExpansion.expandAll(spec.getArgs(), resolved.environment()))
                        .setWorkingDir(requireNonNullElse(spec.getWorkingDir(), ""))
                        .addAllMounts(resolved.mounts())
                        .putAllLabels(RuntimeLabels.of(pod))
                        .putLabels(RuntimeLabels.CONTAINER_NAME, spec.getName())
                        .putAllAnnotations(annotations(pod, start))
                        .setLogPath(spec.getName() + "/" + start.attempt() + ".log")
                        .setStdin(Boolean.TRUE.equals(spec.getStdin()))
                        .setStdinOnce(Boolean.TRUE.equals(spec.getStdinOnce()))
                        .setTty(Boolean.TRUE.equals(spec.getTty()))
                        .setLinux(
                                Cri.LinuxContainerConfig.newBuilder()
                                        .setResources(resources(pod, spec))
                                        .setSecurityContext(
                                                SecurityContexts.ofContainer(
                                                        pod,
                                                        spec,
                                                        resolved,
                                                        seccompDirectory,
                                                        nodeMaskedPaths)));
        resolved.environment()
                .forEach((name, value) ->
                        config.addEnvs(Cri.KeyValue.newBuilder().setKey(name).setValue(value)));
        return config.build();
    }

    /** A container with a memory limit gets no swap: its limit of memory and swap is the same. */
    public Cri.LinuxContainerResources resources(Pod pod, Container container) {
        var limits = ResourceLimits.ofContainer(pod, container);
        return Cri.LinuxContainerResources.newBuilder()
                .setCpuShares(limits.cpuShares())
                .setCpuPeriod(ResourceLimits.CPU_PERIOD_MICROS)
                .setCpuQuota(limits.cpuQuotaMicros())
                .setMemoryLimitInBytes(limits.memoryBytes())
                .setMemorySwapLimitInBytes(limits.memoryBytes())
                .setOomScoreAdj(oomScoreAdjustment(pod, container))
                .build();
    }

    /** The larger a burstable container's share of the node, the later the kernel kills it. */
    private long oomScoreAdjustment(Pod pod, Container container) {
        if ("system-node-critical".equals(pod.getSpec().getPriorityClassName())) {
            return OOM_SCORE_GUARANTEED;
        }
        return switch (requireNonNullElse(pod.getStatus().getQosClass(), "Burstable")) {
            case "Guaranteed" -> OOM_SCORE_GUARANTEED;
            case "BestEffort" -> OOM_SCORE_BEST_EFFORT;
            default -> {
                long request = protectedMemory(pod, container);
                long share = 1000 * Math.min(request, nodeMemoryBytes) / nodeMemoryBytes;
                yield Math.clamp(
                        1000 - share, 1000 + OOM_SCORE_GUARANTEED, OOM_SCORE_BEST_EFFORT - 1);
            }
        };
    }

    /**
     * A container's request, and an equal part of what only its pod requests. A sidecar counts as
     * at least the smallest app container, so that it is not killed before all that depend on it.
     */
    private static long protectedMemory(Pod pod, Container container) {
        PodSpec spec = pod.getSpec();
        long request = ResourceLimits.memoryRequest(container);
        if ("Always".equals(container.getRestartPolicy())
                && spec.getInitContainers().contains(container)) {
            request =
                    Math.max(
                            request,
                            spec.getContainers().stream()
                                    .mapToLong(ResourceLimits::memoryRequest)
                                    .min()
                                    .orElse(0));
        }
        if (spec.getResources() == null) {
            return request;
        }
        Pod containersOnly = ObjectCodec.copy(pod);
        containersOnly.getSpec().setResources(null);
        long unassigned =
                PodResources.requests(pod).amount(Amounts.MEMORY)
                        - PodResources.requests(containersOnly).amount(Amounts.MEMORY);
        return request
                + unassigned / (spec.getInitContainers().size() + spec.getContainers().size());
    }

    private static Map<String, String> annotations(Pod pod, PodAction.Start start) {
        Container spec = start.container().spec();
        var annotations = new TreeMap<String, String>();
        annotations.put(RuntimeLabels.IMAGE, spec.getImage());
        annotations.put(RuntimeLabels.CRASHES, String.valueOf(start.crashes()));
        annotations.put(
                RuntimeLabels.GRACE_PERIOD, String.valueOf(PodPlan.gracePeriod(pod).toSeconds()));
        annotations.put(
                RuntimeLabels.MESSAGE_PATH,
                requireNonNullElse(spec.getTerminationMessagePath(), ""));
        annotations.put(
                RuntimeLabels.MESSAGE_POLICY,
                requireNonNullElse(spec.getTerminationMessagePolicy(), "File"));
        start.container()
                .preStop()
                .ifPresent(hook -> annotations.put(RuntimeLabels.PRE_STOP, json(hook)));
        if (!spec.getPorts().isEmpty()) {
            annotations.put(RuntimeLabels.PORTS, json(spec.getPorts()));
        }
        if (start.container().role() == PodContainer.Role.SIDECAR) {
            annotations.put(RuntimeLabels.SIDECAR, "true");
        }
        return annotations;
    }

    private static String json(Object value) {
        return new String(ObjectCodec.write(value), UTF_8);
    }
}
