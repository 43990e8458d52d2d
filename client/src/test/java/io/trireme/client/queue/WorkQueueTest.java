package io.trireme.client.queue;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

class WorkQueueTest {
    private final WorkQueue<String> queue = new WorkQueue<>("test", new MetricRegistry());

    @AfterEach
    void closeQueue() {
        queue.close();
    }

    /** One key wakes one thread, the one that has waited longest. */
    @Test
    void whoOnlyAwaitsAKeyLeavesItToATaker() throws InterruptedException, ExecutionException {
        var looker =
                new FutureTask<>(() -> {
                    queue.awaitKey();
                    return true;
                });
        startWaiting(looker);
        var taker = new FutureTask<>(queue::take);
        startWaiting(taker);

        queue.add("a");

        assertEquals(Optional.of("a"), taker.get());
        assertEquals(true, looker.get());
    }

    private static void startWaiting(FutureTask<?> task) {
        Thread thread = Thread.startVirtualThread(task);
        await().until(() -> thread.getState() == Thread.State.WAITING);
    }
}
