package io.trireme.common.loop;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A signal for one waiting thread. Signals that arrive while it works merge into one. */
public final class Wakeup {
    private final Semaphore signals = new Semaphore(0);

    /** When the next wait ends at the latest. The waiting thread owns it. */
    private OptionalLong alarmNanos = OptionalLong.empty();

    /** Any thread may call it. */
    public void signal() {
        signals.release();
    }

    /** Shortens the next wait. Only the waiting thread may call it. */
    public void signalAfter(Duration delay) {
        long now = System.nanoTime();
        if (alarmNanos.isEmpty() || delay.toNanos() < alarmNanos.getAsLong() - now) {
            alarmNanos = OptionalLong.of(now + delay.toNanos());
        }
    }

    /** Waits for a signal, or until the timeout. */
    public void await(Duration timeout) throws InterruptedException {
        signalAfter(timeout);
        long nanos = alarmNanos.getAsLong() - System.nanoTime();
        alarmNanos = OptionalLong.empty();
        if (signals.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            signals.drainPermits();
        }
    }
}
