package io.trireme.benchmarks.against;

import io.trireme.benchmarks.load.ClosedLoop;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A closed loop in which each client sends a fixed number of calls. */
final class CountedLoop {
    private static final int MINUTES_MAX = 5;

    private final ClosedLoop.Call call;
    private final CountDownLatch ended;
    private volatile boolean hasFailed;

    private CountedLoop(int clients, ClosedLoop.Call call) {
        this.call = call;
        this.ended = new CountDownLatch(clients);
    }

    /**
     * @throws IllegalStateException if a call failed or did not end
     */
    static void run(int clients, int callsOfEach, ClosedLoop.Call call)
            throws InterruptedException {
        var loop = new CountedLoop(clients, call);
        for (int client = 0; client < clients; client++) {
            loop.next(client, callsOfEach);
        }
        if (!loop.ended.await(MINUTES_MAX, TimeUnit.MINUTES) || loop.hasFailed) {
            throw new IllegalStateException(
                    loop.hasFailed ? "a request failed" : "a request got no response");
        }
    }

    private void next(int client, int left) {
        if (left == 0 || hasFailed) {
            ended.countDown();
            return;
        }
        call.send(
                client,
                failed -> {
                    if (failed) {
                        hasFailed = true;
                    }
                    next(client, left - 1);
                });
    }
}
