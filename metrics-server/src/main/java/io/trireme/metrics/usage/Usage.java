package io.trireme.metrics.usage;

import java.time.Duration;
import java.time.Instant;

/**
 * The usage of a node or container.
 *
 * @param time the end of the window
 * @param window over which the CPU usage is averaged
 * @param memoryBytes the working set
 */
public record Usage(Instant time, Duration window, long nanoCores, long memoryBytes) {
    /** Adds the amounts, and keeps the older time with its window. */
    public Usage plus(Usage other) {
        Usage older = other.time.isBefore(time) ? other : this;
        return new Usage(
                older.time,
                older.window,
                saturatedSum(nanoCores, other.nanoCores),
                saturatedSum(memoryBytes, other.memoryBytes));
    }

    private static long saturatedSum(long a, long b) {
        return a + b < 0 ? Long.MAX_VALUE : a + b;
    }
}
