package io.trireme.serving.http;

import io.trireme.apiserver.ApiRequest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The exchanges that run now, each on its own thread; any thread may use this. */
final class Exchanges {
    private static final int PROBE_THREADS_MAX = 4;

    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("request-", 0).factory());

    /**
     * Platform threads for {@code /readyz}. If it waited for a carrier, clients would leave a busy
     * server and overload the next. A probe that finds no free thread runs like any request.
     */
    private final ExecutorService probeThreads =
            new ThreadPoolExecutor(
                    0,
                    PROBE_THREADS_MAX,
                    30,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("readyz-", 0).factory(),
                    (probe, _) -> threads.execute(probe));

    private final Map<ReplyChannel, ApiRequest> running = new ConcurrentHashMap<>();
    private volatile boolean draining;

    /** Counts one from now on, also while it waits for its thread. */
    void begin(ApiRequest request, ReplyChannel reply) {
        running.put(reply, request);
    }

    /** Gives one its thread, unless the server has stopped. */
    boolean start(ApiRequest request, ReplyChannel reply, Runnable exchange) {
        try {
            (request.path().equals("/readyz") ? probeThreads : threads).execute(exchange);
        } catch (RejectedExecutionException _) {
            return false;
        }
        if (draining) {
            reply.drain();
        }
        return true;
    }

    void ended(ReplyChannel reply) {
        running.remove(reply);
        if (draining && running.isEmpty()) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    int count() {
        return running.size();
    }

    boolean draining() {
        return draining;
    }

    /** From now on replies that wait for events end. */
    void drain() {
        draining = true;
        List.copyOf(running.keySet()).forEach(ReplyChannel::drain);
    }

    void endWatches(Predicate<ApiRequest> isWatch) {
        for (var exchange : running.entrySet()) {
            if (isWatch.test(exchange.getValue())) {
                exchange.getKey().endWatch();
            }
        }
    }

    /** Waits until no exchange runs, at most so long. */
    synchronized boolean awaitEnd(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!running.isEmpty()) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (leftMillis <= 0) {
                return false;
            }
            wait(leftMillis);
        }
        return true;
    }

    /** Interrupts what still runs. */
    void stop(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        threads.shutdownNow();
        probeThreads.shutdownNow();
        threads.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
        probeThreads.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
}
