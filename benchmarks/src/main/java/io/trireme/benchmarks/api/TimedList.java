package io.trireme.benchmarks.api;

import java.util.concurrent.CompletableFuture;

/** A list request whose response is read and discarded. */
public final class TimedList {
    private static final int OK = 200;

    private TimedList() {}

    /**
     * Returns the time until the response's last byte.
     *
     * @throws IllegalStateException if the list failed
     */
    public static double millis(HttpConnections connections, int connection, String path) {
        var response = new CompletableFuture<Integer>();
        long start = System.nanoTime();
        connections.get(connection, path, response::complete);
        int status = response.join();
        if (status != OK) {
            throw new IllegalStateException("GET " + path + " returned status " + status);
        }
        return (System.nanoTime() - start) / 1e6;
    }
}
