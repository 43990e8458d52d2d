package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.framework.WaitingPod;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The wait of one pod for its Permit and PreBind plugins. Thread-safe. */
final class BindingWait implements WaitingPod {
    /** The timeouts of the plugins that have not allowed the pod yet. */
    private final Map<String, Duration> pending = new LinkedHashMap<>();

    private Status result = Status.SUCCESS;
    private Optional<Thread> preBinding = Optional.empty();
    private boolean passed;

    interface Step {
        Status run() throws InterruptedException;
    }

    synchronized void waitFor(String plugin, Duration timeout) {
        pending.put(plugin, timeout);
    }

    @Override
    public synchronized void allow(String plugin) {
        pending.remove(plugin);
        notifyAll();
    }

    @Override
    public synchronized boolean reject(String plugin, String message) {
        if (passed) {
            return false;
        }
        result = Status.unschedulable(message).withPlugin(plugin);
        pending.clear();
        preBinding.ifPresent(Thread::interrupt);
        notifyAll();
        return true;
    }

    /** Waits for the Permit plugins and runs PreBind. After a success, no rejection is accepted. */
    Status pass(Step preBind) throws InterruptedException {
        Status status = awaitPermits();
        try {
            return end(status.isSuccess() ? preBind.run() : status);
        } catch (InterruptedException e) {
            Status ended = end(Status.error("interrupted"));
            if (!ended.isRejected()) {
                throw e;
            }
            return ended;
        }
    }

    private synchronized Status end(Status prepared) {
        preBinding = Optional.empty();
        Status status = result.isSuccess() ? prepared : result;
        passed = status.isSuccess();
        return status;
    }

    private synchronized Status awaitPermits() throws InterruptedException {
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
        preBinding = Optional.of(Thread.currentThread());
        return result;
    }
}
