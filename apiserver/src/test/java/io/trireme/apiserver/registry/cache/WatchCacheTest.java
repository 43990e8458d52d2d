package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.WatchEvent;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

final class WatchCacheTest {
    private final WatchCache cache =
            new WatchCache(
                    new GroupResource("", "configmaps"),
                    new Indexer(),
                    new CacheMemory(new InMemoryStore(), 1L << 30));
    private final AtomicInteger wakes = new AtomicInteger();

    @Test
    void snapshotHoldsWhatWasPutAndNotWhatWasDeleted() {
        put(1, "a/x");
        put(2, "b/y");
        delete(3, "a/x");
        var snapshot = cache.snapshot();
        assertEquals(List.of("b/y"), snapshot.objects().stream().map(CachedObject::path).toList());
        assertEquals(new Revision(3), snapshot.revision());
    }

    @Test
    void pastIsKnownAsFarBackAsItsEvents() {
        put(1, "a/x");
        put(2, "a/y");
        put(3, "a/x");
        delete(4, "a/y");
        put(5, "a/z");
        assertEquals(List.of("a/x 1", "a/y 2"), at(2));
        assertEquals(List.of("a/x 3", "a/y 2"), at(3));
        assertEquals(List.of("a/x 3"), at(4));
        replace(9, "a/x", 3);
        assertTrue(cache.at(new Revision(8)).isEmpty());
        assertEquals(List.of("a/x 3"), at(9));
    }

    private List<String> at(long revision) {
        return shown(cache.at(new Revision(revision)).orElseThrow().objects());
    }

    private static List<String> shown(List<CachedObject> objects) {
        return objects.stream().map(one -> one.path() + " " + one.revision()).toList();
    }

    @Test
    void namespaceOfASnapshotHoldsNoNeighbour() {
        put(1, "a/x");
        put(2, "ab/x");
        put(3, "a-b/x");
        put(4, "a/y");
        assertEquals(
                List.of("a/x", "a/y"),
                cache.snapshot().namespace("a").stream().map(CachedObject::path).toList());
    }

    @Test
    void cursorSeesEveryLaterEventOnceAndInOrder() throws InterruptedException {
        put(1, "a/x");
        var cursor = cache.openAfter(new Revision(1), Scope.ALL).orElseThrow();
        put(2, "a/x");
        put(3, "a/y");
        delete(4, "a/x");
        var events = pending(cursor).orElseThrow();
        assertEquals(
                List.of("MODIFIED 2", "ADDED 3", "DELETED 4"),
                events.stream().map(one -> one.type() + " " + one.revision()).toList());
        assertEquals(List.of(), pending(cursor).orElseThrow());
    }

    @Test
    void cursorThatIsOvertakenIsTold() throws InterruptedException {
        put(1, "a/x");
        var cursor = cache.openAfter(new Revision(1), Scope.ALL).orElseThrow();
        for (int i = 0; i <= EventRing.EVENTS_MAX; i++) {
            put(2 + i, "a/x");
        }
        assertTrue(pending(cursor).isEmpty());
        assertFalse(cache.openAfter(new Revision(1), Scope.ALL).isPresent());
        assertTrue(cache.openAfter(cache.horizon(), Scope.ALL).isPresent());
    }

    @Test
    void cursorOfBeforeAReplacementIsOvertaken() throws InterruptedException {
        put(1, "a/x");
        var cursor = cache.openAfter(new Revision(1), Scope.ALL).orElseThrow();
        replace(9, "a/z", 5);
        assertTrue(pending(cursor).isEmpty());
        assertEquals(new Revision(9), cache.horizon());
        assertEquals(1, cache.snapshot().objects().size());
    }

    /** Others' events neither wake it nor make it late, however many there are. */
    @ParameterizedTest
    @MethodSource("narrowScopes")
    void watcherOfAPartSleepsUntilItsOwnEvent(Scope scope) throws Exception {
        var cursor = cache.openAfter(Revision.ZERO, scope).orElseThrow();
        var batch =
                CompletableFuture.supplyAsync(
                        () -> next(cursor),
                        runnable -> Thread.ofVirtual().name("watcher").start(runnable));
        Awaitility.await().until(() -> cache.waiting() == 1);
        for (int i = 0; i <= EventRing.EVENTS_MAX; i++) {
            put(1 + i, "other/n2");
        }
        assertFalse(batch.isDone());
        put(EventRing.EVENTS_MAX + 2, "mine/n1");
        var events = batch.get(60, TimeUnit.SECONDS).orElseThrow();
        assertEquals(List.of("mine/n1"), events.stream().map(one -> one.object().path()).toList());
        cursor.close();
        assertEquals(0, cache.waiting());
    }

    static List<Scope> narrowScopes() {
        return List.of(
                new Scope.One("mine/n1"),
                new Scope.Namespace("mine"),
                new Scope.Group("n1", ""),
                new Scope.Group("n1", "mine"));
    }

    @Test
    void pollTakesAllOrNothing() throws InterruptedException {
        var cursor = cache.openAtPresent(Scope.ALL).cursor();
        put(1, "a/x");
        put(2, "a/y");
        assertTrue(cursor.poll(_ -> false, wakes::incrementAndGet).isEmpty());
        assertEquals(2, poll(cursor).orElseThrow().size());
        for (int i = 0; i <= WatchCursor.BATCH_MAX; i++) {
            put(3 + i, "a/x");
        }
        assertEquals(1, wakes.get());
        assertTrue(poll(cursor).isEmpty());
        assertEquals(new Revision(3), pending(cursor).orElseThrow().getFirst().revision());
        assertTrue(cursor.isBehind());
        assertEquals(1, pending(cursor).orElseThrow().size());
        assertFalse(cursor.isBehind());
    }

    @Test
    void eventDuringAPollWakesTheWatcher() {
        var cursor = cache.openAtPresent(Scope.ALL).cursor();
        // First while the cursor is not waiting yet, then while it is.
        for (int round = 1; round <= 2; round++) {
            int revision = round;
            Predicate<List<CacheEvent>> racing =
                    _ -> {
                        put(revision, "a/x");
                        return true;
                    };
            var woken = new AtomicInteger();
            assertEquals(List.of(), cursor.poll(racing, woken::incrementAndGet).orElseThrow());
            assertEquals(1, woken.get());
            assertEquals(
                    List.of(new Revision(revision)),
                    poll(cursor).orElseThrow().stream().map(CacheEvent::revision).toList());
        }
    }

    @Test
    void watcherOfAPartIsNotOvertakenBetweenThreadAndLoop() throws InterruptedException {
        var cursor = cache.openAtPresent(new Scope.Namespace("mine")).cursor();
        assertEquals(List.of(), pending(cursor).orElseThrow());
        for (int i = 0; i <= EventRing.EVENTS_MAX; i++) {
            put(1 + i, "other/x");
        }
        assertEquals(List.of(), poll(cursor).orElseThrow());
        assertEquals(0, wakes.get());
        cursor.close();
        assertEquals(0, cache.waiting());
    }

    @Test
    void polledWatcherLearnsOfAReplacementAndOfTheEnd() {
        var replaced = cache.openAtPresent(Scope.ALL).cursor();
        assertEquals(List.of(), poll(replaced).orElseThrow());
        replace(9, "a/x", 3);
        assertEquals(1, wakes.get());
        assertTrue(poll(replaced).isEmpty());

        var closed = cache.openAtPresent(Scope.ALL).cursor();
        put(10, "a/x");
        cache.close();
        assertEquals(1, poll(closed).orElseThrow().size());
        assertEquals(2, wakes.get());
        assertTrue(poll(closed).isEmpty());
    }

    /** An event loop must not wait for another watcher's call to a conversion webhook. */
    @Test
    void slowEncodingDelaysNeitherAnotherFormNorAnEviction() throws Exception {
        var cursor = cache.openAtPresent(Scope.ALL).cursor();
        put(1, "a/x");
        var event = poll(cursor).orElseThrow().getFirst();
        Runnable onLoop =
                () -> {
                    event.encodedWithoutWaiting("small", () -> new byte[1]);
                    event.encodedWithoutWaiting("large", () -> new byte[Encodings.EVENT_BYTES_MAX]);
                };
        byte[] slow =
                event.encoded(
                        "slow",
                        () ->
                                CompletableFuture.runAsync(onLoop)
                                        .orTimeout(20, TimeUnit.SECONDS)
                                        .thenApply(_ -> new byte[2])
                                        .join());
        assertEquals(2, slow.length);
    }

    private Optional<List<CacheEvent>> poll(WatchCursor cursor) {
        return cursor.poll(_ -> true, wakes::incrementAndGet);
    }

    private static Optional<List<CacheEvent>> pending(WatchCursor cursor)
            throws InterruptedException {
        return cursor.next(Duration.ZERO, () -> false);
    }

    private static Optional<List<CacheEvent>> next(WatchCursor cursor) {
        try {
            return cursor.next(Duration.ofSeconds(30), () -> false);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void watcherThatWasEndedJustBeforeItsWaitDoesNotSleep() throws Exception {
        var cursor = cache.openAtPresent(new Scope.One("a/x")).cursor();
        cache.wakeWatchers();

        // The condition holds only once the cursor waits, so a look before that would miss it.
        var events = cursor.next(Duration.ofDays(1), () -> cache.waiting() == 1);

        assertEquals(Optional.of(List.of()), events);
    }

    @Test
    void watcherThatWaitsLearnsThatTheCacheBeganAnewOrClosed() throws Exception {
        for (Runnable end :
                List.<Runnable>of(
                        () -> cache.replace(Snapshot.empty(cache.groupField()), new Revision(9)),
                        cache::close)) {
            var cursor = cache.openAtPresent(new Scope.One("a/x")).cursor();
            var batch = CompletableFuture.supplyAsync(() -> next(cursor));
            Awaitility.await().until(() -> cache.waiting() == 1);
            end.run();
            assertTrue(batch.get(60, TimeUnit.SECONDS).isEmpty());
        }
    }

    @Test
    void groupIsFoundWhereverItsObjectsAre() {
        put(1, "a/n1");
        put(2, "a/n2");
        put(3, "b/n1");
        put(4, "a/n1");
        var snapshot = cache.snapshot();
        assertEquals(List.of("a/n1 4", "b/n1 3"), shown(snapshot.of(new Scope.Group("n1", ""))));
        assertEquals(List.of("b/n1 3"), shown(snapshot.of(new Scope.Group("n1", "b"))));
        delete(5, "b/n1");
        assertEquals(List.of("a/n1 4"), shown(cache.snapshot().of(new Scope.Group("n1", ""))));
        assertEquals(List.of("a/n1 4", "b/n1 3"), shown(snapshot.of(new Scope.Group("n1", ""))));
    }

    @Test
    void eventIsEncodedOncePerFormWhileThereIsRoom() throws InterruptedException {
        var cursor = cache.openAfter(Revision.ZERO, Scope.ALL).orElseThrow();
        put(1, "a/x");
        put(2, "a/x");
        var events = pending(cursor).orElseThrow();
        byte[] first = events.getFirst().encoded("form", () -> new byte[] {1});
        assertSame(first, events.getFirst().encoded("form", () -> new byte[] {2}));

        byte[] large = events.getLast().encoded("form", () -> new byte[Encodings.EVENT_BYTES_MAX]);
        assertSame(large, events.getLast().encoded("form", () -> new byte[] {3}));
        assertNotSame(first, events.getFirst().encoded("form", () -> new byte[] {1}));
    }

    @Test
    void listenerHearsEachChangeUntilItsSubscriptionIsClosed() throws Exception {
        var heard = new int[1];
        var subscription = cache.onChange(() -> heard[0]++);
        put(1, "a/x");
        subscription.close();
        put(2, "a/x");
        assertEquals(1, heard[0]);
    }

    private void put(long revision, String path) {
        put(cache, revision, path);
    }

    private static void put(WatchCache cache, long revision, String path) {
        cache.apply(
                List.of(
                        new WatchCache.Change(
                                path,
                                new WatchEvent.Put(entry(revision, path), Optional.empty()))));
    }

    private void replace(long revision, String path, long modified) {
        var state =
                Snapshot.empty(cache.groupField()).with(cache.index(path, entry(modified, path)));
        cache.replace(state, new Revision(revision));
    }

    private void delete(long revision, String path) {
        var event =
                new WatchEvent.Delete(Bytes.utf8(path), new Revision(revision), Optional.empty());
        cache.apply(List.of(new WatchCache.Change(path, event)));
    }

    private static KeyValue entry(long revision, String path) {
        byte[] json = ("{\"kind\":\"C\",\"metadata\":{\"name\":\"" + path + "\"}}").getBytes(UTF_8);
        var at = new Revision(revision);
        return new KeyValue(Bytes.utf8(path), Bytes.wrap(json), at, at, 1);
    }

    /** The name is the group, too. */
    private static final class Indexer implements ObjectIndexer {
        @Override
        public CachedObject index(String path, KeyValue entry) {
            int slash = path.indexOf('/');
            String name = path.substring(slash + 1);
            return new CachedObject(
                    path,
                    StoredJson.of(entry.value().array()),
                    entry.modified(),
                    path.substring(0, slash),
                    name,
                    Map.of(),
                    Map.of("group", name),
                    0);
        }

        @Override
        public Optional<String> groupField() {
            return Optional.of("group");
        }
    }

    @Test
    void updateOfOtherFieldsWakesNoWatcherOfAReducedCacheAndTakesNoHistory() {
        var reduced =
                WatchCache.withReduced(
                                cache.resource(),
                                new Indexer(),
                                cache.memory(),
                                _ -> "{\"metadata\":{}}".getBytes(UTF_8))
                        .reduced()
                        .orElseThrow();
        put(reduced, 1, "a/x");
        long history = reduced.eventBytes();
        assertEquals(List.of(), poll(reduced.openAtPresent(Scope.ALL).cursor()).orElseThrow());

        put(reduced, 2, "a/x");

        assertEquals(0, wakes.get());
        assertEquals(1, reduced.waiting());
        assertEquals(history, reduced.eventBytes());
    }

    @Test
    void largerHeapKeepsALongerHistory() {
        var large =
                new WatchCache(
                        cache.resource(),
                        new Indexer(),
                        new CacheMemory(new InMemoryStore(), 8L << 30));
        for (int i = 1; i <= 2 * EventRing.EVENTS_MAX + 1; i++) {
            put(large, i, "a/x" + i);
        }

        assertEquals(new Revision(1), large.horizon());
        assertEquals(List.of("a/x1 1"), shown(large.at(new Revision(1)).orElseThrow().objects()));
    }
}
