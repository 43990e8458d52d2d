package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.ContainerStatuses;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.ProbeState;
import io.trireme.node.kubelet.probe.CheckTarget;
import io.trireme.node.kubelet.probe.ContainerProber;
import io.trireme.node.task.Deadline;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The probers of one pod's running containers. For its worker only. */
final class PodProbers implements AutoCloseable {
    private final WorkerParts parts;
    private final ContainerProber.Parts proberParts;
    private final Map<String, ContainerProber> byContainerId = new HashMap<>();

    PodProbers(WorkerParts parts, Wakeup worker) {
        this.parts = parts;
        this.proberParts = new ContainerProber.Parts(parts.checks(), parts.events(), worker);
    }

    static CheckTarget target(
            WorkerParts parts, PodSituation situation, PodContainer container, String id) {
        String address =
                situation.hostNetwork()
                        ? parts.context().nodeAddress().getHostAddress()
                        : situation
                                .findSandbox()
                                .map(sandbox -> sandbox.addresses().getFirst())
                                .orElse("");
        return new CheckTarget(container.spec(), id, address);
    }

    /** Starts a prober for each container that runs, and ends the others. */
    void update(PodSituation situation, PodStatus reported) {
        var running = new HashSet<String>();
        for (var container : situation.containers()) {
            situation
                    .runtime()
                    .findLatest(container.name())
                    .filter(ContainerInstance::running)
                    .filter(instance -> !situation.progress().inPostStart().contains(instance.id()))
                    .ifPresent(instance -> {
                        running.add(instance.id());
                        byContainerId.computeIfAbsent(
                                instance.id(),
                                _ -> start(situation, container, instance, reported));
                    });
        }
        for (String id : List.copyOf(byContainerId.keySet())) {
            if (!running.contains(id)) {
                byContainerId.remove(id).close();
            }
        }
        if (situation.terminating()) {
            byContainerId.values().forEach(ContainerProber::podIsTerminating);
        }
    }

    Map<String, ProbeState> states() {
        var states = new HashMap<String, ProbeState>();
        byContainerId.forEach((id, prober) -> states.put(id, prober.state()));
        return states;
    }

    private ContainerProber start(
            PodSituation situation,
            PodContainer container,
            ContainerInstance instance,
            PodStatus reported) {
        var startedAt =
                Deadline.of(
                        Instant.EPOCH.plusNanos(instance.status().getStartedAt()),
                        parts.context().clock());
        var prober =
                new ContainerProber(
                        proberParts,
                        situation.pod(),
                        container.fieldPath(),
                        target(parts, situation, container, instance.id()),
                        startedAt);
        prober.start(
                ContainerStatuses.find(reported, container.name())
                        .filter(status -> ContainerStatuses.runtimeId(status).equals(instance.id()))
                        .map(status ->
                                new ProbeState(
                                        Boolean.TRUE.equals(status.getStarted()),
                                        Boolean.TRUE.equals(status.getReady()),
                                        Optional.empty()))
                        .orElse(ProbeState.NOT_STARTED));
        return prober;
    }

    @Override
    public void close() {
        byContainerId.values().forEach(ContainerProber::close);
    }
}
