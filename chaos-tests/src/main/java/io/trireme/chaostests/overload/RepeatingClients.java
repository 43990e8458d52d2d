package io.trireme.chaostests.overload;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that each repeat one request until they are closed, and count the status codes. */
public final class RepeatingClients implements AutoCloseable {
    /** Counted in place of a status code when a request timed out or its connection ended. */
    public static final int NO_RESPONSE = 0;

    private static final Duration BACKOFF = Duration.ofMillis(250);

    /** One request. */
    @FunctionalInterface
    public interface Request {
        /**
         * @param number unique among the requests of these clients, counted from 0
         * @return the status code
         */
        int send(long number) throws IOException, InterruptedException;
    }

    private final String name;
    private final ExecutorService threads;
    private final List<Future<?>> clients = new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private final Map<Integer, Long> statuses = new ConcurrentSkipListMap<>();

    private RepeatingClients(String name) {
        this.name = name;
        this.threads =
                Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name(name, 0).factory());
    }

    /**
     * @param pause after each request; a client whose request failed waits another 250 ms
     */
    public static RepeatingClients start(String name, int count, Duration pause, Request request) {
        var started = new RepeatingClients(name);
        for (int i = 0; i < count; i++) {
            started.clients.add(started.threads.submit(() -> started.repeat(pause, request)));
        }
        return started;
    }

    private void repeat(Duration pause, Request request) {
        try {
            while (!threads.isShutdown()) {
                int status = send(request);
                statuses.merge(status, 1L, Long::sum);
                Thread.sleep(status / 100 == 2 ? pause : pause.plus(BACKOFF));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private int send(Request request) throws InterruptedException {
        try {
            return request.send(sent.getAndIncrement());
        } catch (IOException _) {
            return NO_RESPONSE;
        }
    }

    /** The number of responses with this status code so far. */
    public long count(int status) {
        return statuses.getOrDefault(status, 0L);
    }

    /** The number of requests that have ended so far. */
    public long total() {
        return statuses.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public String toString() {
        return name + ", requests by status: " + statuses;
    }

    /**
     * @throws IllegalStateException if a client ended with an unexpected exception
     */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        for (var client : clients) {
            if (client.state() == Future.State.FAILED) {
                throw new IllegalStateException(name + " failed", client.exceptionNow());
            }
        }
    }
}
