package io.trireme.deploy.memory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

final class HeapWatchTest {
    @Test
    void anyCollectorsHeapCanBeWatchedToItsEnd() {
        assertDoesNotThrow(() -> HeapWatch.start(1, () -> {}));
    }

    @Test
    void tellsWhenACollectionLeavesTooMuch() throws InterruptedException {
        var told = new CountDownLatch(1);
        HeapWatch.start(0.0001, told::countDown);
        System.gc();
        assertTrue(told.await(30, TimeUnit.SECONDS));
    }
}
