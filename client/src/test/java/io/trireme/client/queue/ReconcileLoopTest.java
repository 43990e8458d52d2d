package io.trireme.client.queue;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.Undeclared;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

class ReconcileLoopTest {
    private final MetricRegistry metrics = new MetricRegistry();
    private final WorkQueue<String> queue = new WorkQueue<>("test", metrics);

    @AfterEach
    void closeQueue() {
        queue.close();
    }

    @Test
    void failingKeyIsTriedAgainWhileOthersGoOn() {
        var runs = new ConcurrentHashMap<String, Integer>();
        try (var loop =
                new ReconcileLoop<>(
                        "test",
                        queue,
                        1,
                        key -> {
                            runs.merge(key, 1, Integer::sum);
                            if (key.equals("bad")) {
                                throw new IllegalStateException("poisoned");
                            }
                            return Optional.empty();
                        })) {
            loop.start();
            queue.add("bad");
            queue.add("good");

            await().until(() -> runs.getOrDefault("bad", 0) >= 3);
            await().until(() -> runs.getOrDefault("good", 0) == 1);
        }
    }

    @Test
    void keyIsRetriedEveryHalfMinuteThroughoutAnOverload() {
        var now = new AtomicLong();
        try (var timed = new WorkQueue<String>("timed", RetryPolicy.DEFAULT, metrics, now::get);
                var loop =
                        new ReconcileLoop<>(
                                "timed",
                                timed,
                                1,
                                key -> {
                                    if (key.equals("a")) {
                                        throw new ApiClientException(
                                                ApiStatus.tooManyRequests("busy"));
                                    }
                                    return Optional.empty();
                                })) {
            loop.start();
            timed.add("a");

            for (int failures = 1; failures <= 20; failures++) {
                await().pollInterval(Duration.ofMillis(5))
                        .until(() -> timed.failures("a"), Integer.valueOf(failures)::equals);
                now.addAndGet(Duration.ofSeconds(30).toNanos());
                timed.add("wakes the worker");
            }
        }
    }

    @Test
    void workerGoesOnWhateverItsReconcilerDoes() {
        var runs = new AtomicInteger();
        try (var loop =
                new ReconcileLoop<String>(
                        "test",
                        queue,
                        1,
                        _ -> {
                            switch (runs.incrementAndGet()) {
                                case 1 -> throw Undeclared.thrown(new IOException("on purpose"));
                                case 2 -> throw new InterruptedException("of its own");
                                case 3 -> Thread.currentThread().interrupt();
                                default -> {}
                            }
                            return Optional.of(Duration.ofMillis(1));
                        })) {
            loop.start();
            queue.add("a");

            await().until(() -> runs.get() >= 5);
        }
    }

    @Test
    void keyComesAgainAfterTheDelayThatItAskedFor() {
        var runs = new AtomicInteger();
        try (var loop =
                new ReconcileLoop<String>(
                        "test",
                        queue,
                        2,
                        _ ->
                                runs.incrementAndGet() < 3
                                        ? Optional.of(Duration.ofMillis(1))
                                        : Optional.empty())) {
            loop.start();
            queue.add("a");

            await().until(() -> runs.get() == 3);
        }
    }

    @Test
    void keyCutOffByCloseIsThereForTheNextLoop() throws InterruptedException {
        var entered = new CountDownLatch(1);
        var never = new CountDownLatch(1);
        var first =
                new ReconcileLoop<String>(
                        "first",
                        queue,
                        1,
                        _ -> {
                            entered.countDown();
                            never.await();
                            return Optional.empty();
                        });
        first.start();
        queue.add("a");
        entered.await();

        assertTrue(first.close(Duration.ofSeconds(10)));

        var seen = new CountDownLatch(1);
        try (var second =
                new ReconcileLoop<String>(
                        "second",
                        queue,
                        1,
                        _ -> {
                            seen.countDown();
                            return Optional.empty();
                        })) {
            second.start();
            await().until(() -> seen.getCount() == 0);
        }
    }

    @Test
    void blockedKeysOccupyAllWorkersAndNoMore() {
        var release = new CountDownLatch(1);
        var workers = ConcurrentHashMap.<Thread>newKeySet();
        var finished = new AtomicInteger();
        try (var loop =
                new ReconcileLoop<String>(
                        "test",
                        queue,
                        4,
                        _ -> {
                            workers.add(Thread.currentThread());
                            release.await();
                            finished.incrementAndGet();
                            return Optional.empty();
                        })) {
            loop.start();
            assertEquals(1, loop.startedWorkers());
            queue.add("key-0");
            await().until(() -> workers.size() == 1);
            assertEquals(2, loop.startedWorkers());
            for (int i = 1; i < 20; i++) {
                queue.add("key-" + i);
            }
            await().until(() -> workers.size() >= 4);

            release.countDown();

            await().until(() -> finished.get() == 20);
            assertEquals(4, workers.size());
        }
    }

    @Test
    void noTwoWorkersHaveOneKey() {
        Map<String, Integer> now = new ConcurrentHashMap<>();
        var clashes = new AtomicInteger();
        var runs = new AtomicInteger();
        try (var loop =
                new ReconcileLoop<String>(
                        "test",
                        queue,
                        8,
                        key -> {
                            if (now.merge(key, 1, Integer::sum) > 1) {
                                clashes.incrementAndGet();
                            }
                            Thread.onSpinWait();
                            now.merge(key, -1, Integer::sum);
                            runs.incrementAndGet();
                            return Optional.empty();
                        })) {
            loop.start();
            for (int i = 0; i < 10_000; i++) {
                queue.add("key-" + i % 3);
            }
            await().until(() -> queue.depth() == 0 && runs.get() >= 3);
        }
        assertEquals(0, clashes.get());
    }

    @Test
    void addsAndDepthAreCounted() {
        queue.add("a");
        queue.add("a");
        queue.add("b");

        assertEquals(2, metrics.counter("workqueue_adds_total{name=\"test\"}").getCount());
        assertEquals(2, metrics.gauge("workqueue_depth{name=\"test\"}", null).getValue());
    }
}
