package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.probe.CheckResult;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The graceful stop of one pod's containers: the preStop hook, the wait for containers that must
 * end first, the stop signal, and SIGKILL at the end of the grace period. Each stop has a thread,
 * and goes on until the runtime confirms it.
 */
final class ContainerStopper {
    private static final Logger log = LoggerFactory.getLogger(ContainerStopper.class);

    /** A container gets this long after its signal even if the hook used up the grace period. */
    private static final Duration GRACE_MIN = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(1);

    private record Stopping(Duration gracePeriod, CountDownLatch exited) {}

    private final WorkerParts parts;
    private final Tasks tasks;
    private final Wakeup worker;

    /** By container id. Guarded by this. */
    private final Map<String, Stopping> stops = new HashMap<>();

    private final Set<String> mustRestart = ConcurrentHashMap.newKeySet();

    ContainerStopper(WorkerParts parts, Tasks tasks, Wakeup worker) {
        this.parts = parts;
        this.tasks = tasks;
        this.worker = worker;
    }

    Set<String> mustRestart() {
        return Set.copyOf(mustRestart);
    }

    synchronized void retainAll(Set<String> containerIds) {
        stops.keySet().retainAll(containerIds);
        mustRestart.retainAll(containerIds);
    }

    /** Returns at once. A repeated request has an effect only if it shortens the grace period. */
    synchronized void stop(PodSituation situation, PodAction.Stop action) {
        Optional<Stopping> earlier = Optional.ofNullable(stops.get(action.id()));
        if (earlier.isPresent()
                && earlier.get().gracePeriod().compareTo(action.gracePeriod()) <= 0) {
            return;
        }
        var exited = earlier.map(Stopping::exited).orElseGet(() -> new CountDownLatch(1));
        stops.put(action.id(), new Stopping(action.gracePeriod(), exited));
        if (action.restart()) {
            mustRestart.add(action.id());
        }
        var predecessors =
                action.after().stream().map(stops::get).filter(Objects::nonNull).toList();
        tasks.start(
                "stop-container",
                () -> {
                    // As in Kubernetes, only the hook and the waits use up the grace period.
                    Duration left = action.gracePeriod();
                    if (earlier.isEmpty()) {
                        parts.events(action.container())
                                .normal(situation.pod(), "Killing", action.message());
                        left = left.minus(runPreStop(situation, action));
                    }
                    for (var predecessor : predecessors) {
                        var deadline = Deadline.in(left);
                        var _ = predecessor.exited().await(left.toNanos(), TimeUnit.NANOSECONDS);
                        left = deadline.left();
                    }
                    signalAndKill(situation.pod(), action.id(), left);
                    exited.countDown();
                    worker.signal();
                });
    }

    /** Returns how long the hook ran. */
    private Duration runPreStop(PodSituation situation, PodAction.Stop action)
            throws InterruptedException {
        Optional<LifecycleHandler> hook = action.container().preStop();
        if (hook.isEmpty() || action.gracePeriod().isZero()) {
            return Duration.ZERO;
        }
        var began = Deadline.now();
        var target = PodProbers.target(parts, situation, action.container(), action.id());
        // On a thread of its own, so that a hanging runtime cannot stretch the grace period.
        Thread thread =
                tasks.start(
                        "pre-stop",
                        () -> {
                            CheckResult result =
                                    parts.checks().hook(hook.get(), target, action.gracePeriod());
                            if (result.outcome() != CheckResult.Outcome.SUCCESS) {
                                parts.events(action.container())
                                        .warning(
                                                situation.pod(),
                                                "FailedPreStopHook",
                                                "PreStopHook failed");
                            }
                        });
        if (!thread.join(action.gracePeriod())) {
            thread.interrupt();
        }
        return began.elapsed();
    }

    private void signalAndKill(Pod pod, String id, Duration grace) throws InterruptedException {
        var deadline = Deadline.in(grace);
        for (boolean first = true; ; first = false) {
            long leftMillis = (first ? grace : deadline.left()).toMillis();
            var left = Duration.ofSeconds(Math.ceilDiv(leftMillis, 1000));
            try {
                parts.runtime().stopContainer(id, Collections.max(List.of(left, GRACE_MIN)));
                return;
            } catch (CriException e) {
                if (first) {
                    log.atWarn()
                            .addKeyValue("pod", ObjectKey.of(pod))
                            .addKeyValue("reason", e.getMessage())
                            .log("container stop failed, will retry");
                    parts.events()
                            .warning(pod, "FailedKillPod", "error killing pod: " + e.getMessage());
                }
                Thread.sleep(RETRY);
            }
        }
    }
}
