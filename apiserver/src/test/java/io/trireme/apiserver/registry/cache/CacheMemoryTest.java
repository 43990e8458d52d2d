package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.GroupResource;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.WatchEvent;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class CacheMemoryTest {
    /** Held bodies may take 320 KiB, events 100 KiB. */
    private static final long HEAP_BYTES = 1600 << 10;

    private final CacheMemory memory = new CacheMemory(new InMemoryStore(), HEAP_BYTES);
    private final WatchCache busy = cache("configmaps");
    private final WatchCache quiet = cache("secrets");
    private long revision;

    private WatchCache cache(String resource) {
        return new WatchCache(
                new GroupResource("", resource),
                (path, entry) ->
                        new CachedObject(
                                path,
                                StoredJson.of(entry.value().array()),
                                entry.modified(),
                                "",
                                path,
                                Map.of(),
                                Map.of(),
                                100),
                memory);
    }

    private void put(WatchCache cache, String path, int bytes) {
        var at = new Revision(++revision);
        var json = Bytes.utf8("{\"metadata\":{},\"k\":\"" + "v".repeat(bytes - 22) + "\"}");
        var event =
                new WatchEvent.Put(
                        new KeyValue(Bytes.utf8(path), json, at, at, 1), Optional.empty());
        cache.apply(List.of(new WatchCache.Change(path, event)));
        memory.recount(List.of(busy, quiet), List.of());
    }

    @Test
    void aLargeBodyStaysInTheStore() {
        put(busy, "small", CacheMemory.HELD_BODY_BYTES_MAX);
        put(busy, "large", CacheMemory.HELD_BODY_BYTES_MAX + 1);
        assertInstanceOf(StoredJson.class, busy.find("small").orElseThrow().body());
        assertInstanceOf(BodyInStore.class, busy.find("large").orElseThrow().body());
    }

    @Test
    void theMetadataOfALargeBodyIsHeldAndCounted() {
        put(busy, "large", 100 << 10);
        assertEquals("{\"metadata\":{}}".length(), busy.snapshot().heldBodyBytes());
    }

    @Test
    void smallBodiesStayInTheStoreOnceTheirBudgetIsUsed() {
        for (int i = 0; i < 100; i++) {
            put(busy, "o" + i, 10 << 10);
        }
        assertEquals(320 << 10, busy.snapshot().heldBodyBytes());
        assertEquals(100 * 100, memory.costBytes());
    }

    @Test
    void theLongestHistoryIsShortenedWhenEventsExceedTheirBudget() {
        put(quiet, "a", 10 << 10);
        for (int i = 0; i < 100; i++) {
            put(busy, "a", 10 << 10);
        }
        assertEquals(Revision.ZERO, quiet.horizon());
        assertTrue(busy.eventBytes() + quiet.eventBytes() <= 100 << 10);
        assertTrue(busy.eventBytes() >= 70 << 10);
        assertEquals(2 * 100, memory.costBytes());
    }
}
