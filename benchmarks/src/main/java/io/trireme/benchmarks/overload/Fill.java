package io.trireme.benchmarks.overload;

import io.trireme.chaostests.overload.ApiCaller;
import io.trireme.chaostests.overload.RepeatingClients;

import java.io.IOException;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The result of creating objects until a server returns 507.
 *
 * @param failed creates with any other error or without a response
 * @param full whether a create got 507
 */
record Fill(int stored, int failed, boolean full, double seconds) {
    private static final int FAILURES_MAX = 1000;

    /** Stops at the first 507, after {@code max} objects, or after 1,000 other errors. */
    static Fill run(ApiCaller caller, String path, String json, int writers, int max)
            throws InterruptedException, ExecutionException {
        var left = new AtomicInteger(max);
        var stored = new AtomicInteger();
        var failed = new AtomicInteger();
        var full = new AtomicBoolean();
        Callable<Void> writer =
                () -> {
                    while (!full.get()
                            && failed.get() < FAILURES_MAX
                            && left.decrementAndGet() >= 0) {
                        switch (post(caller, path, json)) {
                            case 201 -> stored.incrementAndGet();
                            case 507 -> full.set(true);
                            default -> failed.incrementAndGet();
                        }
                    }
                    return null;
                };
        long start = System.nanoTime();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(Collections.nCopies(writers, writer))) {
                result.get();
            }
        }
        return new Fill(stored.get(), failed.get(), full.get(), Servers.secondsSince(start));
    }

    private static int post(ApiCaller caller, String path, String json)
            throws InterruptedException {
        try {
            return caller.post(path, json);
        } catch (IOException _) {
            return RepeatingClients.NO_RESPONSE;
        }
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s after %,d objects in %.0f s; %d other errors",
                full ? "507" : "no 507",
                stored,
                seconds,
                failed);
    }
}
