package io.trireme.apiserver.metrics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class RotatingReservoirTest {
    private long now;
    private final RotatingReservoir reservoir = new RotatingReservoir(() -> now);

    private void updateAfter(int windows, long value, int times) {
        now += windows * RotatingReservoir.WINDOW.toNanos();
        for (int i = 0; i < times; i++) {
            reservoir.update(value);
        }
    }

    @Test
    void aValueStaysForTheNextWindowOnly() {
        updateAfter(0, 1, 1);
        updateAfter(1, 2, 1);
        updateAfter(1, 3, 1);

        assertArrayEquals(new long[] {2, 3}, reservoir.getSnapshot().getValues());
    }

    @Test
    void aValueAfterALongPauseReplacesAllOthers() {
        updateAfter(0, 1, 1);
        updateAfter(2, 2, 1);

        assertArrayEquals(new long[] {2}, reservoir.getSnapshot().getValues());
    }

    @Test
    void quantilesWeighEachWindowByItsNumberOfValues() {
        updateAfter(0, 1, 95_000);
        updateAfter(1, 2, 5_000);

        assertEquals(1, reservoir.getSnapshot().getValue(0.94));
        assertEquals(2, reservoir.getSnapshot().getValue(0.96));
    }
}
