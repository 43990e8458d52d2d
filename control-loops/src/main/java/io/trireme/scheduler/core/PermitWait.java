package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.framework.WaitingPod;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The wait of one pod for its Permit plugins. Thread-safe. */
final class PermitWait implements WaitingPod {
    /** The timeouts of the plugins that have not allowed the pod yet. */
    private final Map<String, Duration> pending = new LinkedHashMap<>();

    private Status result = Status.SUCCESS;

    synchronized void waitFor(String plugin, Duration timeout) {
        pending.put(plugin, timeout);
    }

    synchronized boolean isWaiting() {
        return !pending.isEmpty();
    }

    @Override
    public synchronized void allow(String plugin) {
        pending.remove(plugin);
        notifyAll();
    }

    @Override
    public synchronized boolean reject(String plugin, String message) {
        if (pending.isEmpty()) {
            return false;
        }
        result = Status.unschedulable(message).withPlugin(plugin);
        pending.clear();
        notifyAll();
        return true;
    }

    synchronized Status awaitDecision() throws InterruptedException {
        long start = System.nanoTime();
        while (!pending.isEmpty()) {
            var shortest = Collections.min(pending.entrySet(), Map.Entry.comparingByValue());
            long left = shortest.getValue().toNanos() - (System.nanoTime() - start);
            if (left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } else {
                reject(
                        shortest.getKey(),
                        "rejected due to timeout after waiting "
                                + shortest.getValue().toSeconds()
                                + "s at plugin "
                                + shortest.getKey());
            }
        }
        return result;
    }
}
