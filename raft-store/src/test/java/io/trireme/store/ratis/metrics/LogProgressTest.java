package io.trireme.store.ratis.metrics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.junit.jupiter.api.Test;

import java.util.OptionalLong;

final class LogProgressTest {
    private final LogProgress progress = new LogProgress();

    @Test
    void fewSyncsGiveNoLatency() {
        synced(200, 200, 200, 200);

        assertEquals(OptionalLong.empty(), progress.findSyncMillis());
    }

    @Test
    void thirdSlowSyncCountsWhileItRuns() {
        synced(1, 1, 1, 120, 120);
        assertEquals(OptionalLong.of(1), progress.findSyncMillis());

        progress.taskStarted();

        await().until(progress::findSyncMillis, OptionalLong.of(120)::equals);
    }

    private void synced(long... millis) {
        for (long one : millis) {
            progress.synced(MILLISECONDS.toNanos(one));
        }
    }
}
