package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.node.cri.v1.Cri;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The sandboxes and containers that the runtime holds for one pod, the latest attempt first. */
public record RuntimePod(List<SandboxInstance> sandboxes, List<ContainerInstance> containers) {
    public static final RuntimePod EMPTY = new RuntimePod(List.of(), List.of());

    public RuntimePod {
        sandboxes =
                sandboxes.stream()
                        .sorted(Comparator.comparingInt(SandboxInstance::attempt).reversed())
                        .toList();
        containers =
                containers.stream()
                        .sorted(Comparator.comparingInt(ContainerInstance::attempt).reversed())
                        .toList();
    }

    public List<ContainerInstance> instances(String name) {
        return containers.stream().filter(instance -> instance.name().equals(name)).toList();
    }

    public Optional<ContainerInstance> findLatest(String name) {
        return containers.stream().filter(instance -> instance.name().equals(name)).findFirst();
    }

    public List<ContainerInstance> alive() {
        return containers.stream().filter(ContainerInstance::alive).toList();
    }

    /** Orders each sandbox's addresses so that the first is the pod's {@code podIP}. */
    public RuntimePod withPrimaryAddressFirst(PodStatus reported, String nodeAddress) {
        return new RuntimePod(
                sandboxes.stream().map(one -> one.withPrimaryFirst(reported, nodeAddress)).toList(),
                containers);
    }

    /**
     * Adds the runs that a status reports but the runtime has lost, as exited. Otherwise a wiped
     * runtime would reset restart counts and run a completed container again.
     */
    public RuntimePod withLostContainers(PodStatus reported) {
        var all = new ArrayList<>(containers);
        for (var status : ContainerStatuses.all(reported)) {
            boolean present =
                    instances(status.getName()).stream()
                            .anyMatch(instance -> instance.attempt() >= status.getRestartCount());
            if (status.getContainerID() != null && !present) {
                all.add(new ContainerInstance(lost(status), "", Duration.ZERO));
            }
        }
        return all.size() == containers.size() ? this : new RuntimePod(sandboxes, all);
    }

    private static Cri.ContainerStatus lost(ContainerStatus reported) {
        var status =
                Cri.ContainerStatus.newBuilder()
                        .setId(ContainerStatuses.runtimeId(reported))
                        .setMetadata(
                                Cri.ContainerMetadata.newBuilder()
                                        .setName(reported.getName())
                                        .setAttempt(reported.getRestartCount()))
                        .setImage(Cri.ImageSpec.newBuilder().setImage(reported.getImage()))
                        .setImageRef(reported.getImageID())
                        .setState(Cri.ContainerState.CONTAINER_EXITED);
        return ContainerStatuses.findTermination(reported, reported.getContainerID())
                .map(exit -> status.setExitCode(exit.getExitCode()))
                .orElseGet(() ->
                        status.setExitCode(ContainerStatuses.EXIT_CODE_UNKNOWN)
                                .setReason(ContainerStatuses.REASON_UNKNOWN)
                                .setMessage("The container could not be located"))
                .build();
    }
}
