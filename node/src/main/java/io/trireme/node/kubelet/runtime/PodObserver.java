package io.trireme.node.kubelet.runtime;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.kubelet.pod.RuntimePod;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A reader of one pod's state in the runtime. Only that pod's worker uses it. */
public final class PodObserver {
    private record Known(Cri.ContainerStatus status, Deadline exitedAt) {}

    private final ContainerRuntime runtime;
    private final InstantSource clock;
    private final Map<String, String> selector;

    /** A status is read again only when its container's state changes. */
    private final Map<String, Known> statuses = new HashMap<>();

    private final Map<String, List<String>> addresses = new HashMap<>();

    public PodObserver(ContainerRuntime runtime, InstantSource clock, String podUid) {
        this.runtime = runtime;
        this.clock = clock;
        this.selector = Map.of(RuntimeLabels.POD_UID, podUid);
    }

    public RuntimePod observe() throws InterruptedException {
        var sandboxes = new ArrayList<SandboxInstance>();
        for (var listed : runtime.sandboxes(selector)) {
            boolean ready = listed.getState() == Cri.PodSandboxState.SANDBOX_READY;
            sandboxes.add(
                    new SandboxInstance(
                            listed.getId(),
                            listed.getMetadata().getAttempt(),
                            ready,
                            ready ? addressesOf(listed.getId()) : List.of()));
        }
        var containers = new ArrayList<ContainerInstance>();
        for (var listed : runtime.containers(selector)) {
            findStatus(listed).ifPresent(known -> containers.add(instance(listed, known)));
        }
        addresses.keySet().retainAll(sandboxes.stream().map(SandboxInstance::id).toList());
        statuses.keySet().retainAll(containers.stream().map(ContainerInstance::id).toList());
        return new RuntimePod(sandboxes, containers);
    }

    /** Has the next observation read a container's status again. */
    public void invalidate(String containerId) {
        statuses.remove(containerId);
    }

    private static ContainerInstance instance(Cri.Container listed, Known known) {
        boolean exited = known.status().getState() == Cri.ContainerState.CONTAINER_EXITED;
        return new ContainerInstance(
                known.status(),
                listed.getPodSandboxId(),
                exited ? known.exitedAt().elapsed() : Duration.ZERO);
    }

    private Optional<Known> findStatus(Cri.Container listed) throws InterruptedException {
        Known known = statuses.get(listed.getId());
        if (known != null && known.status().getState() == listed.getState()) {
            return Optional.of(known);
        }
        Optional<Known> read =
                runtime.findContainer(listed.getId())
                        .map(status ->
                                new Known(
                                        TerminationMessages.addTo(status).toBuilder()
                                                .clearMounts()
                                                .build(),
                                        Deadline.of(
                                                Instant.EPOCH.plusNanos(status.getFinishedAt()),
                                                clock)));
        read.ifPresent(fresh -> statuses.put(listed.getId(), fresh));
        return read;
    }

    private List<String> addressesOf(String sandboxId) throws InterruptedException {
        List<String> known = addresses.get(sandboxId);
        if (known == null) {
            known =
                    runtime.findSandbox(sandboxId).map(Cri.PodSandboxStatus::getNetwork).stream()
                            .flatMap(network ->
                                    Stream.concat(
                                            Stream.of(network.getIp()),
                                            network.getAdditionalIpsList().stream()
                                                    .map(Cri.PodIP::getIp)))
                            .filter(ip -> !ip.isEmpty())
                            .toList();
            addresses.put(sandboxId, known);
        }
        return known;
    }
}
