package io.trireme.benchmarks.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import java.util.List;

class TakeoverTimesTest {
    private final TakeoverTimes times =
            new TakeoverTimes("kill", 1, List.of(0.21, 0.25, 1.32, 0.29));

    @Test
    void oneTakeoverTooLateOfFewMissesTheGoal() {
        assertFalse(times.met());
        assertEquals("| kill | 4 | 0.25 s | 1.32 s | 1.32 s | 1.0 s | **no** |", times.row());
    }
}
