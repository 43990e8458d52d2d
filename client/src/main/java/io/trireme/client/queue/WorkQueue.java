package io.trireme.client.queue;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;

import io.trireme.client.metrics.MetricName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * A FIFO queue of distinct keys. Any thread may add keys. Workers {@link #take} a key and must then
 * call {@link #done}. Its size is bounded by the number of distinct keys. It has no thread: workers
 * waiting in {@code take} make delayed keys ready.
 *
 * @param <K> a key type with value equality
 */
public final class WorkQueue<K> implements AutoCloseable {
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final QueueState<K> state;
    private final Counter adds;
    private final Counter retries;
    private final Timer waiting;
    private final Timer working;
    private boolean closed;

    public WorkQueue(String name, MetricRegistry metrics) {
        this(name, RetryPolicy.DEFAULT, metrics, System::nanoTime);
    }

    /**
     * @param nanoTime a monotonic clock in nanoseconds
     */
    public WorkQueue(
            String name, RetryPolicy policy, MetricRegistry metrics, LongSupplier nanoTime) {
        requireNonNull(name, "name");
        this.nanoTime = requireNonNull(nanoTime, "nanoTime");
        this.state = new QueueState<>(policy, nanoTime.getAsLong());
        this.adds = metrics.counter(MetricName.of("workqueue_adds_total", "name", name));
        this.retries = metrics.counter(MetricName.of("workqueue_retries_total", "name", name));
        this.waiting =
                metrics.timer(MetricName.of("workqueue_queue_duration_seconds", "name", name));
        this.working =
                metrics.timer(MetricName.of("workqueue_work_duration_seconds", "name", name));
        register(metrics, MetricName.of("workqueue_depth", "name", name), this::depth);
        register(
                metrics,
                MetricName.of("workqueue_longest_running_processor_seconds", "name", name),
                () -> seconds(state::longestProcessing));
        register(
                metrics,
                MetricName.of("workqueue_unfinished_work_seconds", "name", name),
                () -> seconds(state::unfinished));
    }

    private static void register(MetricRegistry metrics, String name, Gauge<Number> gauge) {
        metrics.remove(name); // An earlier queue's of the same name.
        metrics.register(name, gauge);
    }

    /** Adds the key unless it is already queued. Does nothing once the queue is closed. */
    public void add(K key) {
        lock.lock();
        try {
            if (!closed && state.add(key, nanoTime.getAsLong())) {
                adds.inc();
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds the key after a delay. If it is added with several delays, the earliest time wins. */
    public void addAfter(K key, Duration delay) {
        lock.lock();
        try {
            if (!closed) {
                state.addAfter(key, delay, nanoTime.getAsLong());
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Requeues a failed key once its backoff and the shared rate limit allow it. */
    public void addRateLimited(K key) {
        retry(now -> state.addRateLimited(key, now));
    }

    /** The same, with a lower maximum for the backoff of this failure. */
    void addRateLimited(K key, Duration backoffMax) {
        retry(now -> state.addRateLimited(key, backoffMax, now));
    }

    /**
     * Requeues a failed key after its backoff, without the shared rate limit. Use this for failures
     * that do not indicate a server problem, such as a conflict.
     */
    public void addBackedOff(K key) {
        retry(now -> state.addBackedOff(key, now));
    }

    private void retry(LongFunction<Duration> add) {
        lock.lock();
        try {
            if (!closed) {
                var _ = add.apply(nanoTime.getAsLong());
                retries.inc();
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Resets the key's backoff. */
    public void forget(K key) {
        lock.lock();
        try {
            state.forget(key);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the key's failures since the last {@link #forget}. */
    public int failures(K key) {
        lock.lock();
        try {
            return state.failures(key);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a key. No other worker gets that key until {@link #done} is called for it.
     *
     * @return empty if the queue is closed
     */
    public Optional<K> take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Optional<K> next = awaitReady();
            if (next.isEmpty()) {
                return next;
            }
            long now = nanoTime.getAsLong();
            waiting.update(state.waited(next.get(), now));
            // A delayed key may have come due beside this one: another taker looks again.
            changed.signal();
            return state.poll(now);
        } finally {
            lock.unlock();
        }
    }

    /** Waits until a key is ready or the queue is closed, without taking the key. */
    public void awaitKey() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Optional<K> _ = awaitReady();
        } finally {
            changed.signal(); // What woke this thread may have been meant for a taker.
            lock.unlock();
        }
    }

    /** The next key, once there is one; empty when the queue is closed. */
    private Optional<K> awaitReady() throws InterruptedException {
        while (!closed) {
            long now = nanoTime.getAsLong();
            var next = state.peek(now);
            if (next.isPresent()) {
                return next;
            }
            var dueAt = state.nextDueAt();
            if (dueAt.isPresent()) {
                long _ = changed.awaitNanos(dueAt.getAsLong() - now);
            } else {
                changed.await();
            }
        }
        return Optional.empty();
    }

    /** Marks the key as processed. If it was added meanwhile, it becomes ready again. */
    public void done(K key) {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            state.processing(key, now).ifPresent(working::update);
            state.done(key, now);
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Returns up to {@code countMax} keys that workers would get next, without taking them. */
    public List<K> next(int countMax) {
        lock.lock();
        try {
            return state.next(countMax, nanoTime.getAsLong());
        } finally {
            lock.unlock();
        }
    }

    /** Drops all keys that are not being processed, and their failure counts. */
    public void clear() {
        lock.lock();
        try {
            state.clear();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of keys that are ready for a worker. */
    public int depth() {
        lock.lock();
        try {
            return state.depth();
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiting workers and drops the keys that are not yet taken. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private double seconds(LongFunction<Duration> time) {
        lock.lock();
        try {
            return time.apply(nanoTime.getAsLong()).toNanos() / 1e9;
        } finally {
            lock.unlock();
        }
    }
}
