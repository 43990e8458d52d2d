package io.trireme.node.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** A signal for one waiting thread. Signals that arrive while it works merge into one. */
public final class Wakeup {
    private final BlockingQueue<Boolean> pending = new ArrayBlockingQueue<>(1);

    /** The waiting thread's. */
    private final List<Deadline> alarms = new ArrayList<>();

    /** Any thread may call it. */
    public void signal() {
        var _ = pending.offer(true);
    }

    /** Shortens the next wait. Only the waiting thread may call it. */
    public void signalAfter(Duration delay) {
        alarms.add(Deadline.in(delay));
    }

    /** Waits for a signal, or until the timeout. */
    public void await(Duration timeout) throws InterruptedException {
        signalAfter(timeout);
        long nanos = alarms.stream().mapToLong(alarm -> alarm.left().toNanos()).min().orElseThrow();
        alarms.clear();
        var _ = pending.poll(nanos, TimeUnit.NANOSECONDS);
    }
}
