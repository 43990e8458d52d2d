package io.trireme.apiserver;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that a request has waited in queues and for admission webhooks. Both depend on the
 * cluster's users, so Kubernetes' latency SLI excludes them.
 */
public final class WaitingTime {
    private static final ScopedValue<WaitingTime> CURRENT = ScopedValue.newInstance();

    private final AtomicLong nanos;

    /** Starts with a wait that is already over. */
    public WaitingTime(long waitedNanos) {
        this.nanos = new AtomicLong(waitedNanos);
    }

    /** Runs a request's steps with this as the total of their waits. */
    public <T, X extends Throwable> T collect(ScopedValue.CallableOp<T, X> steps) throws X {
        return ScopedValue.where(CURRENT, this).call(steps);
    }

    /** Starts a wait of this thread's request, if it has one. */
    public static Wait start() {
        if (!CURRENT.isBound()) {
            return () -> {};
        }
        AtomicLong total = CURRENT.get().nanos;
        long start = System.nanoTime();
        return () -> total.addAndGet(System.nanoTime() - start);
    }

    public long nanos() {
        return nanos.get();
    }

    /** A wait that lasts until it is closed. */
    public interface Wait extends AutoCloseable {
        @Override
        void close();
    }
}
