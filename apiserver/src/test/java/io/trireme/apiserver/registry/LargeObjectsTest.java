package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.YamlText;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Objects whose bodies stay in the store are loaded, read, watched and deleted like others. */
final class LargeObjectsTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final int COUNT = 12;
    private static final int VALUE_BYTES = 500_000;

    /** Recently used bodies get 256 KiB of it, so every read of a large one goes to the store. */
    private static final long HEAP_BYTES = 8 << 20;

    private final LimitedStore store = new LimitedStore();
    private TestRegistry registry = TestRegistry.withHeap(store, HEAP_BYTES);

    /**
     * A store that rejects a response of over 4 MiB, as the replicated one does above its limit.
     */
    private static final class LimitedStore extends ForwardingStore {
        private static final long ANSWER_BYTES_MAX = 4 << 20;

        private volatile Runnable afterPageWithMore = () -> {};
        private volatile Runnable beforeDelete = () -> {};
        private final AtomicInteger largeReads = new AtomicInteger();
        private final AtomicInteger commits = new AtomicInteger();

        LimitedStore() {
            super(new InMemoryStore());
        }

        @Override
        public RangeOutcome range(RangeRequest request, AnswerSpace space) {
            var taken = new AtomicLong();
            var outcome =
                    super.range(
                            request,
                            bytes -> {
                                if (taken.addAndGet(bytes) > ANSWER_BYTES_MAX) {
                                    throw new StoreException.AnswerTooLarge(ANSWER_BYTES_MAX);
                                }
                            });
            if (taken.get() >= VALUE_BYTES) {
                largeReads.incrementAndGet();
            }
            if (outcome instanceof RangeOutcome.Found found && found.more()) {
                afterPageWithMore.run();
            }
            return outcome;
        }

        @Override
        public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
            commits.incrementAndGet();
            if (transaction.then().getFirst() instanceof Operation.Delete) {
                beforeDelete.run();
            }
            return super.commit(transaction, space);
        }

        void compactAll() {
            compact(currentRevision());
        }
    }

    @BeforeEach
    void createMaps() throws InterruptedException {
        for (int i = 0; i < COUNT; i++) {
            var created =
                    registry.call(
                            "POST",
                            MAPS,
                            "{\"metadata\":{\"name\":\"%s\"},\"data\":{\"k\":\"%s\"}}"
                                    .formatted(name(i), value(i)));
            assertEquals(201, created.status());
        }
        registry.catchUp();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private static String name(int number) {
        return "m%02d".formatted(number);
    }

    private static String value(int number) {
        return Character.toString('a' + number).repeat(VALUE_BYTES);
    }

    private static void assertAllMaps(JsonNode items) {
        assertEquals(COUNT, items.size());
        for (int i = 0; i < COUNT; i++) {
            assertEquals(name(i), items.get(i).at("/metadata/name").asString());
            assertTrue(value(i).equals(items.get(i).at("/data/k").asString()), name(i));
        }
    }

    private void restart() {
        registry.api.close();
        registry = TestRegistry.withHeap(store, HEAP_BYTES);
    }

    private TestRegistry.Answer get(String target, String accept) throws InterruptedException {
        return registry.call("GET", target, HttpHeaders.of("Accept", accept), "");
    }

    @Test
    void aServerStartsWithMoreThanOneReadOfTheStoreMayReturn() throws InterruptedException {
        store.compactAll();
        restart();
        assertAllMaps(registry.get(MAPS).json().path("items"));
    }

    @Test
    void aServerDoesNotTryToCreateItsObjectsAgainWhileItLoads() {
        store.compactAll();
        store.commits.set(0);
        restart();
        assertEquals(0, store.commits.get());
    }

    @Test
    void aServerStartsThoughTheStoreIsCompactedAfterEveryPage() throws InterruptedException {
        var first = StorageKeys.key(new GroupResource("", "configmaps"), "default", name(0));
        store.compactAll();
        var deleted = new AtomicBoolean();
        store.afterPageWithMore =
                () -> {
                    if (!deleted.getAndSet(true)) {
                        store.commit(
                                new Transaction(
                                        List.of(),
                                        List.of(new Operation.Delete(KeyRange.single(first))),
                                        List.of()));
                    }
                    store.commit(Transaction.put(Bytes.utf8("/other"), Bytes.EMPTY));
                    store.compactAll();
                };
        restart();
        var items = registry.get(MAPS).json().path("items");
        assertEquals(COUNT - 1, items.size());
        assertEquals(name(1), items.at("/0/metadata/name").asString());
    }

    @Test
    void aListOfAnExactRevisionIsReadFromTheStoreInPages() throws InterruptedException {
        var revision = store.currentRevision();
        assertEquals(200, registry.call("DELETE", MAPS + "?labelSelector=!x", "").status());
        assertAllMaps(
                registry.get(MAPS + "?resourceVersionMatch=Exact&resourceVersion=" + revision)
                        .json()
                        .path("items"));
    }

    @Test
    void aPageFromTheStoreHasItsFullCountAndSaysHowManyFollow() throws InterruptedException {
        var page =
                registry.get(MAPS + "?limit=10&resourceVersion=" + store.currentRevision()).json();
        assertEquals(10, page.path("items").size());
        assertEquals(2, page.at("/metadata/remainingItemCount").asInt());
    }

    @Test
    void pagesForAClientInTheServersHeapEndByBytes() throws InterruptedException {
        var buffered = HttpHeaders.of(ApiRequest.BUFFERED_HEADER, "true");
        var first = registry.call("GET", MAPS + "?limit=500", buffered, "").json();
        var rest =
                registry.call(
                                "GET",
                                MAPS
                                        + "?limit=500&continue="
                                        + first.at("/metadata/continue").asString(),
                                buffered,
                                "")
                        .json();
        assertEquals(9, first.path("items").size());
        assertAllMaps(first.withArray("items").addAll((ArrayNode) rest.path("items")));
    }

    @Test
    void aListOfMetadataReadsNoBody() throws InterruptedException {
        var whole = registry.get(MAPS).json().path("items");
        assertTrue(store.largeReads.getAndSet(0) >= COUNT);
        var accept =
                HttpHeaders.of(
                        "Accept",
                        "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1");

        var partial = registry.call("GET", MAPS, accept, "").json().path("items");

        assertEquals(whole.findValues("metadata"), partial.findValues("metadata"));
        assertEquals(0, store.largeReads.get());
    }

    @Test
    void listsAreTheSameInEverySyntax() throws InterruptedException {
        var json = registry.get(MAPS).json();
        assertAllMaps(json.path("items"));
        assertTrue(
                json.equals(
                        ProtobufBodies.object(
                                get(MAPS, "application/vnd.kubernetes.protobuf").bytes())));
        assertArrayEquals(YamlText.write(json), get(MAPS, "application/yaml").bytes());
    }

    @Test
    void aStreamedYamlListKeepsMultilineValues() throws InterruptedException {
        String data =
                "{\"data\":{\"k\":\"%s\",\"z\":\"items: []\\n  two\\n\\n\"}}"
                        .formatted("some words ".repeat(20_000));
        String selected = MAPS + "?labelSelector=x";
        for (int i = 0; i < 2; i++) {
            registry.patch("merge", MAPS + "/" + name(i), data);
            registry.patch(
                    "merge", MAPS + "/" + name(i), "{\"metadata\":{\"labels\":{\"x\":\"y\"}}}");
        }
        var json = registry.get(selected).json();
        assertEquals(2, json.path("items").size());
        assertArrayEquals(YamlText.write(json), get(selected, "application/yaml").bytes());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/json",
                "application/yaml",
                "application/vnd.kubernetes.protobuf",
                "application/json;as=Table;v=v1;g=meta.k8s.io"
            })
    void aListIsWrittenInSmallPieces(String accept) throws Exception {
        var request =
                TestRegistry.request(
                        "GET",
                        MAPS + "?includeObject=Object",
                        HttpHeaders.of("Accept", accept),
                        "");
        var reply = assertInstanceOf(ApiReply.Streaming.class, registry.handle(request));
        var sizes = new IntSummaryStatistics();
        reply.writer().writeTo(sink(chunk -> sizes.accept(chunk.length)));
        assertTrue(sizes.getSum() > COUNT * VALUE_BYTES, sizes.toString());
        assertTrue(sizes.getMax() <= 128 << 10, sizes.toString());
    }

    @Test
    void aStalledReaderIsCutOffWhenAnotherNeedsItsMemory() throws Exception {
        var reply =
                (ApiReply.Streaming)
                        registry.handle(
                                TestRegistry.request(
                                        "GET", MAPS + "/" + name(0), HttpHeaders.EMPTY, ""));
        var stalled = new CountDownLatch(1);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var slow =
                    threads.submit(() -> {
                        reply.writer()
                                .writeTo(
                                        sink(_ -> {
                                            stalled.countDown();
                                            new CountDownLatch(1).await();
                                        }));
                        return null;
                    });
            stalled.await();
            assertAllMaps(registry.get(MAPS).json().path("items"));
            assertInstanceOf(
                    InterruptedIOException.class,
                    assertThrows(ExecutionException.class, slow::get).getCause());
        }
        assertEquals(1, registry.metrics.counter("trireme_slow_readers_cut_off_total").getCount());
    }

    @Test
    void aWatchGetsVersionsThatWereReplacedAndDeleted() throws InterruptedException {
        var from = store.currentRevision();
        registry.patch("merge", MAPS + "/" + name(0), "{\"data\":{\"k\":\"" + value(1) + "\"}}");
        registry.patch("merge", MAPS + "/" + name(0), "{\"data\":{\"k\":\"" + value(2) + "\"}}");
        registry.call("DELETE", MAPS + "/" + name(0), "");
        try (var watch =
                registry.watch(MAPS + "?watch=true&timeoutSeconds=60&resourceVersion=" + from)) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() ->
                            watch.lines().size() == 3 && watch.lines().getLast().endsWith("}}"));
            var seen =
                    watch.events().stream()
                            .map(event ->
                                    event.path("type").asString()
                                            + " "
                                            + event.at("/object/data/k").asString().charAt(0))
                            .toList();
            assertEquals(List.of("MODIFIED b", "MODIFIED c", "DELETED c"), seen);
        }
    }

    @Test
    void aWatchEndsWith410AtAVersionThatIsCompacted() throws InterruptedException {
        var from = store.currentRevision();
        registry.patch("merge", MAPS + "/" + name(0), "{\"data\":{\"k\":\"" + value(1) + "\"}}");
        registry.patch("merge", MAPS + "/" + name(0), "{\"data\":{\"k\":\"" + value(2) + "\"}}");
        registry.catchUp();
        store.compactAll();
        var event = registry.get(MAPS + "?watch=true&resourceVersion=" + from);
        assertEquals("ERROR", event.text("/type"));
        assertEquals(410, event.json().at("/object/code").asInt());
    }

    @Test
    void aCollectionThatIsCompactedAtOnceIsStillAnsweredWithItsNames() throws Exception {
        var reply =
                (ApiReply.Streaming)
                        registry.handle(
                                TestRegistry.request("DELETE", MAPS, HttpHeaders.EMPTY, ""));
        registry.catchUp();
        store.compactAll();
        var sink = new CollectingSink();
        reply.writer().writeTo(sink);
        var items = Json.parse(sink.bytes()).path("items");
        assertEquals(COUNT, items.size());
        assertEquals(name(0), items.at("/0/metadata/name").asString());
        assertEquals(0, registry.get(MAPS).json().path("items").size());
    }

    @Test
    void aCollectionIsDeletedNoMoreAtOnceThanFitsTheBudget() throws InterruptedException {
        var inside = new AtomicInteger();
        var most = new AtomicInteger();
        store.beforeDelete =
                () -> {
                    most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                    // Blocks as a replicated write does, so that other deletes can begin.
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                    inside.decrementAndGet();
                };
        assertEquals(200, registry.call("DELETE", MAPS, "").status());
        assertEquals(1, most.get());
        assertEquals(0, registry.get(MAPS).json().path("items").size());
    }

    private interface Client {
        void take(byte[] chunk) throws InterruptedException;
    }

    private static BodySink sink(Client client) {
        return new BodySink() {
            @Override
            public void write(byte[] chunk) throws IOException {
                try {
                    client.take(chunk);
                } catch (InterruptedException e) {
                    throw new InterruptedIOException(e.toString());
                }
            }

            @Override
            public void flush() {}

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void onClose(Runnable action) {}
        };
    }
}
