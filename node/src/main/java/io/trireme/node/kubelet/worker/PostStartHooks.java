package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodPlan;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.probe.CheckResult;
import io.trireme.node.task.Tasks;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The postStart hooks of one pod. A container whose hook fails is stopped. */
final class PostStartHooks {
    /** Kubernetes sets no limit; the hook ends at the latest with its container. */
    private static final Duration TIMEOUT = Duration.ofDays(1);

    private final WorkerParts parts;
    private final ContainerStopper stopper;
    private final Tasks tasks;
    private final Wakeup worker;
    private final Set<String> unfinished = ConcurrentHashMap.newKeySet();

    PostStartHooks(WorkerParts parts, ContainerStopper stopper, Tasks tasks, Wakeup worker) {
        this.parts = parts;
        this.stopper = stopper;
        this.tasks = tasks;
        this.worker = worker;
    }

    /** The ids of the containers whose hook runs or has failed. */
    Set<String> unfinished() {
        return Set.copyOf(unfinished);
    }

    void retainAll(Set<String> containerIds) {
        unfinished.retainAll(containerIds);
    }

    void run(PodSituation situation, PodContainer container, String id, LifecycleHandler hook) {
        unfinished.add(id);
        tasks.start(
                "post-start",
                () -> {
                    CheckResult result =
                            parts.checks()
                                    .hook(
                                            hook,
                                            PodProbers.target(parts, situation, container, id),
                                            TIMEOUT);
                    if (result.outcome() == CheckResult.Outcome.SUCCESS) {
                        unfinished.remove(id);
                        worker.signal();
                        return;
                    }
                    Pod pod = situation.pod();
                    parts.events(container)
                            .warning(pod, "FailedPostStartHook", "PostStartHook failed");
                    stopper.stop(
                            situation,
                            new PodAction.Stop(
                                    container,
                                    id,
                                    PodPlan.gracePeriod(pod),
                                    "FailedPostStartHook",
                                    List.of(),
                                    false));
                });
    }
}
