package io.trireme.benchmarks.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

class ContextSwitchesTest {
    @Test
    void bothKindsOfSwitchesAreAdded() {
        String status =
                "Name:\tjava\nThreads:\t40\nvoluntary_ctxt_switches:\t120\nnonvoluntary_ctxt_switches:\t3\n";

        assertEquals(123, ContextSwitches.parse(status));
    }

    @Test
    void newThreadsCountWhollyAndExitedOnesSubtractNothing() {
        var before = new ContextSwitches(Map.of(1L, 100L, 2L, 5_000L, 3L, 700L));
        var after = new ContextSwitches(Map.of(1L, 130L, 3L, 0L, 4L, 8L));

        assertEquals(38, after.since(before));
    }

    @Test
    void everyThreadOfAProcessIsRead() throws IOException {
        var switches = ContextSwitches.of(List.of(ProcessHandle.current()));

        assertTrue(switches.byThread().size() > 1);
        assertTrue(switches.byThread().get(ProcessHandle.current().pid()) > 0);
    }
}
