package io.trireme.benchmarks.grey;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.machines.ServerReport;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Clients that each change one ConfigMap as fast as they can. */
final class Writers implements AutoCloseable {
    private static final int CLIENTS = 16;
    private static final Duration RETRY = Duration.ofMillis(50);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean closed;
    private long written;
    private long failed;
    private long lastNanos = System.nanoTime();
    private long gapNanos;

    private Writers() {}

    static Writers start(List<ServerReport> servers) {
        var writers = new Writers();
        for (int i = 0; i < CLIENTS; i++) {
            ServerReport server = servers.get(i % servers.size());
            String name = "writer-" + i;
            writers.threads.execute(() -> writers.run(server, name));
        }
        return writers;
    }

    private void run(ServerReport server, String name) {
        try {
            while (!closed) {
                boolean success = write(server, name);
                record(success);
                if (!success) {
                    Thread.sleep(RETRY);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean write(ServerReport server, String name) throws InterruptedException {
        String path = "/api/v1/namespaces/default/configmaps/" + name + "?fieldManager=benchmark";
        String body =
                """
                {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s"},"data":{"n":"%d"}}\
                """
                        .formatted(name, System.nanoTime());
        var headers = new TreeMap<>(Map.of("content-type", "application/apply-patch+yaml"));
        try {
            return server.call(new ApiCall("PATCH", path, headers, body.getBytes(UTF_8))).success();
        } catch (ApiUnreachableException _) {
            return false;
        }
    }

    private synchronized void record(boolean success) {
        if (!success) {
            failed++;
            return;
        }
        long now = System.nanoTime();
        gapNanos = Math.max(gapNanos, now - lastNanos);
        lastNanos = now;
        written++;
    }

    /** The longest time without an acknowledged write since the previous call. */
    synchronized double takeGapSeconds() {
        long longest = Math.max(gapNanos, System.nanoTime() - lastNanos);
        gapNanos = 0;
        return longest / 1e9;
    }

    /** Waits, and returns the writes per second meanwhile. */
    double measureRate(Duration time) throws InterruptedException {
        long before = written();
        Thread.sleep(time);
        return (written() - before) * 1e3 / time.toMillis();
    }

    private synchronized long written() {
        return written;
    }

    synchronized long failed() {
        return failed;
    }

    @Override
    public void close() {
        closed = true;
        threads.close();
    }
}
