package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.retry.RestartingThread;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * One term as leader. Each controller has a thread of its own, so that one that can't start, or
 * waits, keeps no other from its work; it is tried again until the term ends.
 */
final class ControllerTerm {
    private static final Logger log = LoggerFactory.getLogger(ControllerTerm.class);
    private static final Duration END_LIMIT = Duration.ofSeconds(10);

    private final List<RestartingThread> threads;

    private ControllerTerm(List<RestartingThread> threads) {
        this.threads = threads;
    }

    /** Begins a term without waiting for anything. */
    static ControllerTerm begin(
            List<Controller> controllers,
            ApiClient client,
            Fence fence,
            InstantSource clock,
            MetricRegistry metrics) {
        ApiClient fenced = client.withFence(fence);
        log.atInfo().addKeyValue("controllers", controllers.size()).log("starting controllers");
        return new ControllerTerm(
                controllers.stream()
                        .map(
                                one ->
                                        RestartingThread.start(
                                                "term-" + one.loop().name(),
                                                () -> one.work(fenced, clock, metrics)))
                        .toList());
    }

    /**
     * Stops all workers, at the same time, and waits for them up to ten seconds. The lease is held
     * until then; what hangs longer keeps its own controller alone from the next term.
     */
    void end() {
        threads.forEach(RestartingThread::interrupt);
        long deadline = System.nanoTime() + END_LIMIT.toNanos();
        try {
            for (RestartingThread thread : threads) {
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
