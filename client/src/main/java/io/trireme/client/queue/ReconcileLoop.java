package io.trireme.client.queue;

import static java.util.Objects.requireNonNull;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.BackgroundLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of virtual worker threads that take keys from a queue and reconcile them. A failed key is
 * requeued with backoff and does not block others. The loop does not own the queue. The queue
 * outlives it, so the loop of the next leader term finds the pending work.
 */
public final class ReconcileLoop<K> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReconcileLoop.class);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

    /** Such a failure says nothing about the key, and no event reports that the server is back. */
    private static final Duration OVERLOAD_BACKOFF_MAX = Duration.ofSeconds(30);

    private final String name;
    private final WorkQueue<K> queue;
    private final int workers;
    private final Reconciler<K> reconciler;
    private final List<BackgroundLoop> threads = new ArrayList<>();
    private volatile boolean closed;

    public ReconcileLoop(String name, WorkQueue<K> queue, int workers, Reconciler<K> reconciler) {
        this.name = requireNonNull(name, "name");
        this.queue = requireNonNull(queue, "queue");
        this.reconciler = requireNonNull(reconciler, "reconciler");
        if (workers < 1) {
            throw new IllegalArgumentException("workers " + workers);
        }
        this.workers = workers;
    }

    /**
     * Starts the first worker; call it once. Each worker starts the next when it takes its first
     * key, so a loop without work costs one thread.
     */
    public synchronized void start() {
        if (closed || !threads.isEmpty()) {
            throw new IllegalStateException(name + " was started already");
        }
        startWorker(0);
    }

    /** Does nothing if that worker exists already, or would be one too many. */
    private synchronized void startWorker(int number) {
        if (!closed && number == threads.size() && number < workers) {
            threads.add(BackgroundLoop.restarting(name + "-" + number, () -> work(number)).start());
        }
    }

    synchronized int startedWorkers() {
        return threads.size();
    }

    private void work(int number) throws InterruptedException {
        while (!closed) {
            var key = queue.take();
            if (key.isEmpty()) {
                return;
            }
            reconcile(key.get(), number);
            // One that the reconciler left behind: close() sets the flag first.
            boolean _ = Thread.interrupted();
        }
    }

    private void reconcile(K key, int worker) throws InterruptedException {
        try {
            // Inside the try block, so that a failed start still releases the key.
            startWorker(worker + 1);
            var again = reconciler.reconcile(key);
            queue.forget(key);
            again.ifPresent(delay -> queue.addAfter(key, delay));
        } catch (Throwable e) {
            // Others than declared too: not all reconcilers are written in Java.
            if (closed && e instanceof InterruptedException end) {
                // Cut off in the middle: the next loop over this queue has to look at the key.
                queue.add(key);
                throw end;
            }
            if (isLostRace(e)) {
                queue.addBackedOff(key);
            } else if (isOverloadOrOutage(e)) {
                queue.addRateLimited(key, OVERLOAD_BACKOFF_MAX);
            } else {
                queue.addRateLimited(key);
            }
            report(key, e);
        } finally {
            queue.done(key);
        }
    }

    private static boolean isLostRace(Throwable failure) {
        return failure instanceof ApiClientException refusal && refusal.isConflict();
    }

    private static boolean isOverloadOrOutage(Throwable failure) {
        return failure instanceof ApiUnreachableException
                || (failure instanceof ApiClientException e
                        && (e.isTooManyRequests() || e.isUnavailable() || e.code() == 504));
    }

    private void report(K key, Throwable failure) {
        int failures = queue.failures(key);
        switch (failure) {
            case ApiClientException e when isLostRace(e) ->
                    log.atDebug()
                            .addKeyValue("loop", name)
                            .addKeyValue("key", key)
                            .addKeyValue("reason", e.getMessage())
                            .log("reconcile conflict, will retry");
            case ApiClientException _, ApiUnreachableException _ ->
                    log.atWarn()
                            .addKeyValue("loop", name)
                            .addKeyValue("key", key)
                            .addKeyValue("failures", failures)
                            .addKeyValue("reason", failure.getMessage())
                            .log("reconcile failed, will try again");
            default ->
                    log.atError()
                            .addKeyValue("loop", name)
                            .addKeyValue("key", key)
                            .addKeyValue("failures", failures)
                            .setCause(failure)
                            .log("reconcile failed unexpectedly, will try again");
        }
    }

    /**
     * Interrupts the workers and waits for them to exit; idempotent.
     *
     * @return false if a worker is still running after the limit
     */
    public boolean close(Duration limit) throws InterruptedException {
        List<BackgroundLoop> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(threads);
        }
        running.forEach(BackgroundLoop::stop);
        long deadline = System.nanoTime() + limit.toNanos();
        for (var thread : running) {
            if (!thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())))) {
                log.atWarn().addKeyValue("loop", name).log("worker did not stop");
                return false;
            }
        }
        return true;
    }

    /**
     * Interrupts the workers and waits for all to exit, without a timeout and despite interrupts.
     * Another loop may then use the queue.
     */
    @Override
    public void close() {
        boolean interrupted = false;
        boolean ended = false;
        while (!ended) {
            try {
                ended = close(REPORT_PERIOD);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
