package io.trireme.metrics.source;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.metrics.PrometheusText;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The scraper's threads, with a clock that moves only when a test says so. */
final class ScraperTest {
    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final AtomicLong nanos = new AtomicLong();
    private final Map<String, String> behaviours = new ConcurrentHashMap<>();
    private final Map<String, Long> scrapes = new ConcurrentHashMap<>();
    private final CountDownLatch hanging = new CountDownLatch(1);
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final Scraper scraper =
            new Scraper((node, _, _, _) -> respond(node), INTERVAL, nanos::get);

    private byte[] respond(ObjectNode node) throws IOException, InterruptedException {
        String name = node.path("name").asString();
        long count = scrapes.merge(name, 1L, Long::sum);
        switch (behaviours.getOrDefault(name, name)) {
            case "down" -> throw new IOException("connection refused");
            case "garbage" -> {
                return new byte[] {0, -1, '{', '\n'};
            }
            case "hanging" -> {
                try {
                    hanging.countDown();
                    new CountDownLatch(1).await();
                } finally {
                    interrupted.countDown();
                }
            }
            default -> {}
        }
        return """
        node_cpu_usage_seconds_total %1$d %1$d0000
        node_memory_working_set_bytes 1 %1$d0000
        """
                .formatted(count)
                .getBytes(UTF_8);
    }

    private void sync(String... names) {
        scraper.sync(
                Stream.of(names)
                        .<NodeSource>map(name ->
                                new NodeSource.Kubelet(
                                        name,
                                        JsonNodeFactory.instance.objectNode().put("name", name),
                                        2))
                        .toList());
    }

    private boolean hasUsage(String node) {
        return scraper.usage(node).findNode().isPresent();
    }

    @AfterEach
    void close() {
        scraper.close();
    }

    @Test
    void brokenKubeletsLeaveGapsOnlyForTheirOwnNodes() {
        sync("hanging", "down", "garbage", "good");
        await().until(() -> hasUsage("good") && scrapes.getOrDefault("garbage", 0L) > 2);
        assertEquals(
                List.of("good"),
                Stream.of("hanging", "down", "garbage", "good").filter(this::hasUsage).toList());
        assertEquals(100_000_000, scraper.usage("good").findNode().orElseThrow().nanoCores());
        assertTrue(
                PrometheusText.of(scraper.metrics())
                        .lines()
                        .anyMatch(line -> line.matches(".*total\\{success=\"false\"} [1-9].*")));
        behaviours.put("garbage", "good");
        await().until(() -> hasUsage("garbage"));
    }

    @Test
    void usageExpiresAfterOneAndAHalfIntervals() throws InterruptedException {
        sync("a");
        await().until(() -> hasUsage("a"));
        behaviours.put("a", "hanging");
        hanging.await();
        nanos.set(INTERVAL.toNanos() * 3 / 2);
        assertTrue(hasUsage("a"));
        nanos.incrementAndGet();
        assertFalse(hasUsage("a"));
    }

    @Test
    void removedNodeLosesItsThread() throws InterruptedException {
        sync("hanging");
        hanging.await();
        sync();
        await().until(() -> interrupted.getCount() == 0);
    }
}
