package io.trireme.config.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

@Timeout(60)
final class NextChangeTest {
    @AutoClose private final InMemoryStore store = new InMemoryStore();

    @Test
    void changeDuringTheStepEndsTheWait() throws InterruptedException {
        NextChange next = next(Duration.ofHours(1));
        put("/own/a");

        assertEquals(Duration.ZERO, next.await());
    }

    @Test
    void earlierChangesAndOtherKeysDoNotEndTheWait() throws InterruptedException {
        put("/own/a");
        NextChange next = next(Duration.ofMillis(100));
        put("/other/a");
        long start = System.nanoTime();

        assertEquals(Duration.ZERO, next.await());
        assertTrue(System.nanoTime() - start >= next.limit().toNanos());
    }

    @Test
    void compactedWatchMakesTheLoopPause() throws InterruptedException {
        NextChange next = next(Duration.ofHours(1));
        put("/other/a");
        put("/other/b");
        var _ = store.compact(store.currentRevision());

        assertTrue(next.await().isPositive());
    }

    private NextChange next(Duration limit) {
        NextChange next = NextChange.under(store, Bytes.utf8("/own/"));
        return new NextChange(store, next.keys(), next.from(), limit);
    }

    private void put(String key) {
        store.commit(Transaction.put(Bytes.utf8(key), Bytes.utf8("value")));
    }
}
