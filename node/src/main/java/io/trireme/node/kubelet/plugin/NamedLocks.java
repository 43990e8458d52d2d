package io.trireme.node.kubelet.plugin;

import io.trireme.common.loop.Work;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Locks by name, for work that includes calls to a plugin. Two names never share a lock. */
public final class NamedLocks {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** Guarded by this. */
    private final Set<String> held = new HashSet<>();

    /**
     * @throws DeviceException if the lock is not free within a minute
     */
    public void runLocked(String name, Work work) throws InterruptedException {
        lock(name);
        try {
            work.run();
        } finally {
            unlock(name);
        }
    }

    private synchronized void lock(String name) throws InterruptedException {
        var deadline = Deadline.in(WAIT_MAX);
        while (!held.add(name)) {
            if (deadline.passed()) {
                throw new DeviceException("timed out waiting for the calls of other pods");
            }
            TimeUnit.NANOSECONDS.timedWait(this, deadline.left().toNanos());
        }
    }

    private synchronized void unlock(String name) {
        held.remove(name);
        notifyAll();
    }
}
