package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.RuntimePod;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The replacement of one pod's sandbox when its address has left the node's ranges. */
final class StaleSandboxes {
    private final WorkerParts parts;
    private final Wakeup worker;
    private final Consumer<Termination> terminate;
    private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
    private String staleId = "";
    private Deadline replaceAt = Deadline.now();

    StaleSandboxes(WorkerParts parts, Wakeup worker, Consumer<Termination> terminate) {
        this.parts = parts;
        this.worker = worker;
        this.terminate = terminate;
    }

    /** Marks a stale sandbox as not ready, so that the plan replaces it as after a reboot. */
    RuntimePod mark(Pod pod, RuntimePod runtime) {
        if (runtime.sandboxes().isEmpty()) {
            return runtime;
        }
        SandboxInstance latest = runtime.sandboxes().getFirst();
        if (!latest.id().equals(staleId)) {
            if (latest.addresses().stream().noneMatch(parts.network()::isStale)) {
                return runtime;
            }
            staleId = latest.id();
            replaceAt = Deadline.in(backoff.next());
            parts.events()
                    .warning(
                            pod,
                            "PodCIDRChanged",
                            "The pod's addresses %s are outside the node's pod CIDRs; stopping its sandbox."
                                    .formatted(latest.addresses()));
            Termination.findForStaleSandbox(pod, runtime).ifPresent(terminate);
        }
        var sandboxes = new ArrayList<>(runtime.sandboxes());
        sandboxes.set(0, new SandboxInstance(latest.id(), latest.attempt(), false, List.of()));
        return new RuntimePod(sandboxes, runtime.containers());
    }

    /** Delays the next sandbox, because the runtime may not have read the new ranges yet. */
    List<PodAction> delayReplacement(List<PodAction> plan) {
        if (replaceAt.passed()) {
            return plan;
        }
        worker.signalAfter(replaceAt.left());
        return plan.stream().filter(action -> !(action instanceof PodAction.RunSandbox)).toList();
    }
}
