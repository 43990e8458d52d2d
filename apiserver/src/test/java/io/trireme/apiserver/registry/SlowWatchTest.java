package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A watcher that the cache's ring of events overtakes. */
final class SlowWatchTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String WATCH = MAPS + "?watch=1&resourceVersion=";

    /** The events of all resources may take a sixteenth of it. */
    private static final long HEAP_BYTES = 8 << 20;

    /** Of 15,000 bytes each, so that their bodies are on the heap: more than the ring holds. */
    private static final int LARGE_EVENTS = 50;

    private final TestRegistry registry = TestRegistry.withHeap(new InMemoryStore(), HEAP_BYTES);

    /** A client that takes nothing until it is told to. */
    private static final class StalledSink implements BodySink {
        final CollectingSink taken = new CollectingSink();
        final CountDownLatch stalled = new CountDownLatch(1);
        final CompletableFuture<Boolean> goesOn = new CompletableFuture<>();

        @Override
        public void write(byte[] chunk) throws IOException {
            stalled.countDown();
            var _ = goesOn.join();
            taken.write(chunk);
        }

        @Override
        public void flush() {}

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void onClose(Runnable action) {}
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private String create(String name, int sizeBytes) throws InterruptedException {
        String body =
                "{\"metadata\": {\"name\": \"%s\"}, \"data\": {\"k\": \"%s\"}}"
                        .formatted(name, "x".repeat(sizeBytes));
        var answer = registry.call("POST", MAPS, body);
        assertEquals(201, answer.status());
        return answer.text("/metadata/resourceVersion");
    }

    /** The future fails if the reply is cut off rather than ended. */
    private FutureTask<Boolean> watch(String from, BodySink sink) throws InterruptedException {
        var reply =
                registry.handle(TestRegistry.request("GET", WATCH + from, HttpHeaders.EMPTY, ""));
        var writer = assertInstanceOf(ApiReply.Streaming.class, reply).writer();
        var ended =
                new FutureTask<>(() -> {
                    writer.writeTo(sink);
                    return true;
                });
        Thread.ofVirtual().name("slow-watch").start(ended);
        return ended;
    }

    @Test
    void overtakenWatchEndsWithoutAGapAndItsClientIsToldToListAnew() throws Exception {
        var terminated =
                registry.metrics.counter(
                        "apiserver_terminated_watchers_total{group=\"\",resource=\"configmaps\"}");
        var sink = new StalledSink();
        var ended = watch(create("before", 1), sink);
        String last = create("seen", 1);
        assertTrue(sink.stalled.await(20, TimeUnit.SECONDS));
        for (int i = 0; i < LARGE_EVENTS; i++) {
            create("missed-" + i, 15_000);
        }
        String present = registry.get(MAPS + "?limit=1").text("/metadata/resourceVersion");
        assertEquals(0, terminated.getCount());

        sink.goesOn.complete(true);

        assertTrue(ended.get(20, TimeUnit.SECONDS));
        assertEquals(1, terminated.getCount());
        assertEquals(0, registry.metrics.counter("apiserver_registered_watchers").getCount());
        var seen =
                sink.taken
                        .text()
                        .lines()
                        .map(line ->
                                Json.parse(line.getBytes(UTF_8))
                                        .at("/object/metadata/resourceVersion")
                                        .asString());
        assertEquals(List.of(last), seen.toList());
        try (var resumed = registry.watch(WATCH + last)) {
            assertEquals(410, resumed.await(1).getFirst().at("/object/code").asInt());
        }
        try (var anew = registry.watch(WATCH + present)) {
            create("after", 1);
            assertEquals("after", anew.await(1).getFirst().at("/object/metadata/name").asString());
        }
    }
}
