package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.queue.WorkProgress;
import io.trireme.common.loop.BackgroundLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One term as leader. Each controller has a thread of its own, so that one that can't start, or
 * waits, keeps no other from its work; it is tried again until the term ends.
 */
final class ControllerTerm {
    private static final Logger log = LoggerFactory.getLogger(ControllerTerm.class);
    private static final Duration END_LIMIT = Duration.ofSeconds(10);

    private final List<BackgroundLoop> threads = new ArrayList<>();
    private final List<Tracked> tracked = new ArrayList<>();

    private record Tracked(Controller controller, WorkProgress progress) {
        Optional<String> findStall() {
            return controller
                    .caches()
                    .findFailure()
                    .or(progress::findStall)
                    .map(cause -> controller.loop().name() + ": " + cause);
        }
    }

    private ControllerTerm() {}

    /** Begins a term without waiting for anything. */
    static ControllerTerm begin(
            List<Controller> controllers,
            ApiClient client,
            Fence fence,
            InstantSource clock,
            MetricRegistry metrics) {
        ApiClient fenced = client.withFence(fence);
        log.atInfo().addKeyValue("controllers", controllers.size()).log("starting controllers");
        var term = new ControllerTerm();
        for (Controller one : controllers) {
            var progress = new WorkProgress(System::nanoTime);
            term.tracked.add(new Tracked(one, progress));
            term.threads.add(
                    BackgroundLoop.restarting(
                                    "term-" + one.loop().name(),
                                    () -> one.work(fenced, clock, metrics, progress))
                            .start());
        }
        return term;
    }

    /** Names the first stalled controller and its cause; for any thread. */
    Optional<String> findStall() {
        List<String> stalls = tracked.stream().flatMap(one -> one.findStall().stream()).toList();
        String others =
                stalls.size() > 1 ? " (%d controllers are stalled)".formatted(stalls.size()) : "";
        return stalls.stream().findFirst().map(first -> first + others);
    }

    /**
     * Stops all workers, at the same time, and waits for them up to ten seconds. The lease is held
     * until then; what hangs longer keeps its own controller alone from the next term.
     */
    void end() {
        threads.forEach(BackgroundLoop::stop);
        long deadline = System.nanoTime() + END_LIMIT.toNanos();
        try {
            for (BackgroundLoop thread : threads) {
                if (!thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())))) {
                    log.atWarn().addKeyValue("thread", thread).log("controller did not stop");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        log.atInfo().log("controllers stopped");
    }
}
