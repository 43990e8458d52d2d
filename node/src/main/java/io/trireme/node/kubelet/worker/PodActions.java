package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodNames;
import io.trireme.node.kubelet.pod.PodProgress;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.ProbeState;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.RuntimePod;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.kubelet.runtime.PodObserver;
import io.trireme.node.task.RetryGate;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The execution of one pod's plans, with the memory of what was tried. For its worker only. */
final class PodActions {
    private final WorkerParts parts;
    private final PodObserver observer;
    private final Wakeup worker;
    private final PodSetup setup;
    private final ContainerStopper stopper;
    private final PostStartHooks hooks;
    private final ContainerStarter starter;
    private final RetryGate resizeGate;
    private final Set<String> stoppedSandboxes = new HashSet<>();
    private final Set<String> reportedBackoffs = new HashSet<>();
    private final Set<String> linkedLogs = new HashSet<>();
    private Optional<String> resizeError = Optional.empty();

    PodActions(WorkerParts parts, PodObserver observer, Tasks tasks, Wakeup worker) {
        this.parts = parts;
        this.observer = observer;
        this.worker = worker;
        this.setup = new PodSetup(parts, worker);
        this.stopper = new ContainerStopper(parts, tasks, worker);
        this.hooks = new PostStartHooks(parts, stopper, tasks, worker);
        this.starter = new ContainerStarter(parts, setup, hooks, tasks, worker);
        this.resizeGate = new RetryGate(Duration.ofSeconds(30), worker);
    }

    PodProgress progress(Map<String, ProbeState> probes, Optional<Problem> failure) {
        return new PodProgress(
                probes,
                hooks.unfinished(),
                stopper.mustRestart(),
                Set.copyOf(stoppedSandboxes),
                starter.waiting(),
                resizeError,
                failure);
    }

    /** Ends the back-off of steps that failed for want of something that may be there now. */
    void retryNow() {
        setup.retryNow();
        starter.retryNow();
        resizeGate.reset();
        resizeError = Optional.empty();
    }

    void execute(PodSituation situation, List<PodAction> plan)
            throws IOException, InterruptedException {
        forgetRemoved(situation.runtime());
        for (var instance : situation.runtime().containers()) {
            if (!instance.created() && !instance.lost() && linkedLogs.add(instance.id())) {
                parts.files().linkLog(situation.pod(), instance);
            }
        }
        boolean mayStart = true;
        for (var action : plan) {
            switch (action) {
                case PodAction.RunSandbox(var attempt) -> setup.runSandbox(situation, attempt);
                case PodAction.Start start ->
                        mayStart = mayStart && starter.start(situation, start);
                case PodAction.Resume(var container, var id) ->
                        mayStart = mayStart && starter.resume(situation, container, id);
                case PodAction.BackOff backOff -> backOff(situation.pod(), backOff);
                case PodAction.Stop stop -> stopper.stop(situation, stop);
                case PodAction.Resize resize -> resize(situation, resize);
                case PodAction.StopSandbox(var id) -> stopSandbox(situation.pod(), id);
                case PodAction.RemoveSandbox(var id) -> parts.runtime().removeSandbox(id);
                case PodAction.Remove(var instance) -> {
                    parts.files().removeInstance(situation.pod(), instance);
                    parts.runtime().removeContainer(instance.id());
                    worker.signal();
                }
            }
        }
        // Before the cgroup: a limit that the kernel rejects must not let tokens expire.
        if (!situation.runtime().alive().isEmpty()) {
            setup.refreshVolumes(situation.pod());
        }
        if (situation.terminating()) {
            starter.cancelPulls();
        } else if (situation.findSandbox().isPresent()
                && plan.stream().noneMatch(PodAction.Resize.class::isInstance)) {
            parts.cgroups().apply(situation.pod(), ResourceLimits.ofPod(situation.pod()));
        }
    }

    private void stopSandbox(Pod pod, String id) throws InterruptedException {
        try {
            parts.runtime().stopSandbox(id);
        } catch (CriException e) {
            parts.events().warning(pod, "FailedKillPod", "error killing pod: " + e.getMessage());
            throw e;
        }
        stoppedSandboxes.add(id);
        worker.signal();
    }

    private void backOff(Pod pod, PodAction.BackOff action) {
        worker.signalAfter(action.left());
        if (reportedBackoffs.add(action.exitedId())) {
            parts.events(action.container())
                    .warning(
                            pod,
                            "BackOff",
                            "Back-off restarting failed container %s in pod %s"
                                    .formatted(action.container().name(), PodNames.describe(pod)));
        }
    }

    private void resize(PodSituation situation, PodAction.Resize action)
            throws IOException, InterruptedException {
        if (!resizeGate.isOpen()) {
            return;
        }
        Pod pod = situation.pod();
        var resources = parts.containerConfigs().resources(pod, action.container().spec());
        Map<String, Long> usage = memoryUsage();
        long podUsage =
                situation.runtime().alive().stream()
                        .mapToLong(instance -> usage.getOrDefault(instance.id(), 0L))
                        .sum();
        Optional<String> obstacle =
                findLimitBelowUsage(
                                "container \"" + action.container().name() + "\"",
                                resources.getMemoryLimitInBytes(),
                                usage.getOrDefault(action.id(), 0L))
                        .or(() ->
                                findLimitBelowUsage(
                                        "pod", ResourceLimits.ofPod(pod).memoryBytes(), podUsage));
        if (obstacle.isPresent()) {
            failResize(pod, action, obstacle.get());
            return;
        }
        // The kernel rejects a container's limit above its pod's, so the pod's is set afterwards.
        parts.cgroups().apply(pod, ResourceLimits.ofPod(pod).withoutLimits());
        try {
            parts.runtime().updateResources(action.id(), resources);
            resizeError = Optional.empty();
            observer.invalidate(action.id());
            worker.signalAfter(Duration.ofMillis(100));
        } catch (CriException e) {
            failResize(pod, action, e.description());
        }
    }

    /** With cgroup v2 the kernel would accept such a limit and kill a container. */
    private static Optional<String> findLimitBelowUsage(String owner, long limit, long usage) {
        return limit > 0 && usage > limit
                ? Optional.of(
                        "attempting to set %s memory limit (%d) below current usage (%d)"
                                .formatted(owner, limit, usage))
                : Optional.empty();
    }

    /** By container id. Empty if the runtime has no statistics, which must not prevent a resize. */
    private Map<String, Long> memoryUsage() throws InterruptedException {
        try {
            return parts.runtime().containerStats().stream()
                    .collect(
                            Collectors.toMap(
                                    stats -> stats.getAttributes().getId(),
                                    stats -> stats.getMemory().getWorkingSetBytes().getValue(),
                                    Math::max));
        } catch (CriException _) {
            return Map.of();
        }
    }

    private void failResize(Pod pod, PodAction.Resize action, String message) {
        parts.events(action.container()).warning(pod, "ResizeError", message);
        resizeError = Optional.of(message);
        resizeGate.failed();
        worker.signal();
    }

    private void forgetRemoved(RuntimePod runtime) {
        Set<String> ids =
                runtime.containers().stream()
                        .map(ContainerInstance::id)
                        .collect(Collectors.toSet());
        reportedBackoffs.retainAll(ids);
        linkedLogs.retainAll(ids);
        stopper.retainAll(ids);
        hooks.retainAll(ids);
        stoppedSandboxes.retainAll(runtime.sandboxes().stream().map(SandboxInstance::id).toList());
    }
}
