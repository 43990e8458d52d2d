package io.trireme.apiserver.registry;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.WatchItem;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Which events of a watch an event loop sends, and which go back to the watch's thread. */
final class RelayedWatchTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** The events of all resources may take a sixteenth of it. */
    private static final long HEAP_BYTES = 8 << 20;

    private final TestRegistry registry = TestRegistry.withHeap(new InMemoryStore(), HEAP_BYTES);
    private final List<SteppedWatch> watches = new ArrayList<>();

    /** A watch whose event loop is the test's thread. */
    private final class SteppedWatch implements BodySink {
        final CollectingSink sent = new CollectingSink();
        final Semaphore woken = new Semaphore(0);
        final FutureTask<Boolean> ended;
        private final Semaphore relayed = new Semaphore(0);
        private final Semaphore handedBack = new Semaphore(0);
        private volatile BodySource source;

        SteppedWatch(String query, String accept) throws InterruptedException {
            this(MAPS + "?watch=1" + query, HttpHeaders.of("Accept", accept));
        }

        SteppedWatch(String path, HttpHeaders headers) throws InterruptedException {
            var reply = registry.handle(TestRegistry.request("GET", path, headers, ""));
            var writer = assertInstanceOf(ApiReply.Streaming.class, reply).writer();
            ended =
                    new FutureTask<>(() -> {
                        writer.writeTo(this);
                        return true;
                    });
            watches.add(this);
            Thread.ofVirtual().name("stepped-watch").start(ended);
            awaitRelay();
            assertEquals(0, poll().orElseThrow().length);
        }

        SteppedWatch() throws InterruptedException {
            this("", "application/json");
        }

        Optional<byte[]> poll() {
            var bytes = source.poll(woken::release);
            bytes.ifPresent(this::write);
            return bytes;
        }

        /** Lets the thread take one step. */
        void handBack() throws InterruptedException {
            handedBack.release();
            awaitRelay();
        }

        private void awaitRelay() throws InterruptedException {
            assertTrue(relayed.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }

        @Override
        public boolean relay(BodySource from, Duration limit) throws InterruptedException {
            source = from;
            relayed.release();
            handedBack.acquire();
            return true;
        }

        @Override
        public void write(byte[] chunk) {
            try {
                sent.write(chunk);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void flush() {}

        @Override
        public boolean isOpen() {
            return sent.isOpen();
        }

        @Override
        public void onClose(Runnable action) {
            sent.onClose(action);
        }

        List<String> names() {
            return namesIn(sent.text().lines().toList());
        }
    }

    private static List<String> namesIn(List<String> lines) {
        return lines.stream()
                .map(line ->
                        Json.parse(line.getBytes(UTF_8)).at("/object/metadata/name").asString(""))
                .toList();
    }

    @AfterEach
    void close() {
        watches.forEach(watch -> watch.sent.closeByClient());
        registry.close();
    }

    private void create(String name, int sizeBytes) throws InterruptedException {
        String body =
                "{\"metadata\": {\"name\": \"%s\"}, \"data\": {\"k\": \"%s\"}}"
                        .formatted(name, "x".repeat(sizeBytes));
        assertEquals(201, registry.call("POST", MAPS, body).status());
        registry.catchUp();
    }

    @Test
    void watchersAtOnePositionAreWokenOnceAndShareOneBuffer() throws Exception {
        var one = new SteppedWatch();
        var other = new SteppedWatch();
        create("a", 1);
        assertSame(one.poll().orElseThrow(), other.poll().orElseThrow());
        create("b", 1);
        create("c", 1);
        assertEquals(2, one.woken.availablePermits());
        assertSame(one.poll().orElseThrow(), other.poll().orElseThrow());
        one.handBack();
        assertEquals(List.of("a", "b", "c"), one.names());
    }

    @Test
    void inProcessWatchesShareTheStoredBytes() throws Exception {
        var one = new SteppedWatch();
        var other = new SteppedWatch();
        create("a", 1);

        var event = (WatchItem.Stored) one.source.pollStored(() -> {}).orElseThrow().getFirst();

        var same = (WatchItem.Stored) other.source.pollStored(() -> {}).orElseThrow().getFirst();
        assertSame(event.json(), same.json());
        assertEquals("ADDED", event.type());
        assertEquals(
                registry.call("GET", MAPS + "/a", "")
                        .json()
                        .at("/metadata/resourceVersion")
                        .asString(),
                Long.toString(event.revision()));
    }

    @Test
    void linesOfInProcessWatchesAreNotCached() throws Exception {
        var inProcess = HttpHeaders.of(ApiRequest.BUFFERED_HEADER, "true");
        var one = new SteppedWatch(MAPS + "?watch=1", inProcess);
        var other = new SteppedWatch(MAPS + "?watch=1", inProcess);

        create("a", 1);
        assertNotSame(one.poll().orElseThrow(), other.poll().orElseThrow());
        create("b", 1);
        create("c", 1);
        assertNotSame(one.poll().orElseThrow(), other.poll().orElseThrow());

        assertEquals(List.of("a", "b", "c"), one.names());
    }

    @Test
    void watchOfOneNameInAllNamespacesIsNotWokenByOthers() throws Exception {
        var watch =
                new SteppedWatch(
                        "/api/v1/configmaps?watch=1&fieldSelector=metadata.name%3Db",
                        HttpHeaders.EMPTY);

        create("a", 1);
        assertEquals(0, watch.woken.availablePermits());
        create("b", 1);

        assertEquals(1, watch.woken.availablePermits());
        assertTrue(watch.poll().isPresent());
        assertEquals(List.of("b"), watch.names());
    }

    @Test
    void watchOfAFieldValueIsWokenWhenAnObjectLosesIt() throws Exception {
        var watch =
                new SteppedWatch(
                        "/api/v1/nodes?watch=1&fieldSelector=spec.unschedulable%3Dtrue",
                        HttpHeaders.EMPTY);
        String node = "{\"metadata\": {\"name\": \"n\"}, \"spec\": {\"unschedulable\": true}}";
        assertEquals(201, registry.call("POST", "/api/v1/nodes", node).status());
        registry.catchUp();
        assertTrue(watch.poll().isPresent());

        assertEquals(
                200,
                registry.call("PUT", "/api/v1/nodes/n", node.replace("true", "false")).status());
        registry.catchUp();

        assertEquals(2, watch.woken.availablePermits());
        assertEquals("DELETED", Json.parse(watch.poll().orElseThrow()).path("type").asString());
    }

    @Test
    void bodyInTheStoreGoesToTheThreadWithItsNeighbours() throws Exception {
        var watch = new SteppedWatch();
        create("before", 1);
        create("large", 20_000);
        create("after", 1);
        assertTrue(watch.poll().isEmpty());
        watch.handBack();
        create("last", 1);
        assertTrue(watch.poll().isPresent());
        assertEquals(List.of("before", "large", "after", "last"), watch.names());
    }

    @Test
    void largeBacklogGoesToTheThread() throws Exception {
        var watch = new SteppedWatch();
        var names = List.of("a", "b", "c", "d", "e");
        for (String name : names) {
            create(name, 15_000);
        }
        assertTrue(watch.poll().isEmpty());
        watch.handBack();
        assertEquals(names, watch.names());
    }

    @Test
    void tableGoesToTheThread() throws Exception {
        var watch = new SteppedWatch("", "application/json;as=Table;v=v1;g=meta.k8s.io");
        for (String name : List.of("a", "b")) {
            create(name, 1);
            assertTrue(watch.poll().isEmpty());
            watch.handBack();
        }
        assertEquals(2, watch.sent.text().lines().count());
    }

    @Test
    void loopAndThreadSendTheSameProtobuf() throws Exception {
        var byLoop = new SteppedWatch("", "application/vnd.kubernetes.protobuf");
        var byThread = new SteppedWatch("", "application/vnd.kubernetes.protobuf");
        create("a", 1);
        assertTrue(byLoop.poll().orElseThrow().length > 0);
        byThread.handBack();
        assertArrayEquals(byThread.sent.bytes(), byLoop.sent.bytes());
    }

    @Test
    void eventOutsideTheSelectionSendsNothing() throws Exception {
        var watch = new SteppedWatch("&labelSelector=wanted", "application/json");
        create("a", 1);
        assertEquals(0, watch.poll().orElseThrow().length);
    }

    @Test
    void overtakenWatchEndsOnItsThreadWithoutAGap() throws Exception {
        var watch = new SteppedWatch();
        create("seen", 1);
        assertTrue(watch.poll().isPresent());
        for (int i = 0; i < 50; i++) {
            create("missed-" + i, 15_000);
        }
        assertTrue(watch.poll().isEmpty());
        watch.handedBack.release();

        assertTrue(watch.ended.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(List.of("seen"), watch.names());
        assertEquals(
                1,
                registry.metrics
                        .counter(
                                "apiserver_terminated_watchers_total{group=\"\",resource=\"configmaps\"}")
                        .getCount());
        assertEquals(0, registry.metrics.counter("apiserver_registered_watchers").getCount());
    }

    @Test
    void watchersOverTheNetworkGetEveryEventOnceAndInOrder() throws Exception {
        try (var served = TestRegistry.open().overWire()) {
            var open = new ArrayList<OpenWatch>();
            var names = new ArrayList<String>();
            String from = served.get(MAPS).text("/metadata/resourceVersion");
            for (int i = 0; i < 100; i++) {
                if (i % 20 == 0) {
                    open.add(served.watch(MAPS + "?watch=1&resourceVersion=" + from));
                }
                names.add("map-" + i);
                String body =
                        "{\"metadata\": {\"name\": \"map-%d\"}, \"data\": {\"k\": \"%s\"}}"
                                .formatted(i, "x".repeat(i % 9 == 0 ? 20_000 : 10));
                var headers = HttpHeaders.of("Content-Type", "application/json");
                var reply = served.handle(TestRegistry.request("POST", MAPS, headers, body));
                assertEquals(201, reply.status());
            }
            for (var watch : open) {
                await().atMost(LIMIT).until(() -> watch.lines().size() >= names.size());
                assertEquals(names, namesIn(watch.lines()));
                watch.close();
            }
            var registered = served.metrics.counter("apiserver_registered_watchers");
            await().atMost(LIMIT).until(() -> registered.getCount() == 0);
        }
    }
}
