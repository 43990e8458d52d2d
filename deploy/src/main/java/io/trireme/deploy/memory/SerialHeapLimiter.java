package io.trireme.deploy.memory;

import java.time.Duration;

/**
 * Keeps a heap of the serial collector near its live size. That collector expands the old
 * generation up to the maximum heap before it collects it, so the garbage of past pods would stay
 * resident.
 */
public final class SerialHeapLimiter {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Well above an agent's young generation, which also counts as used. */
    private static final long GARBAGE_BYTES_MIN = 16 << 20;

    private final Runtime runtime = Runtime.getRuntime();
    private long liveBytes = usedBytes();

    SerialHeapLimiter() {}

    /** Starts a daemon thread that runs as long as the process. */
    public static void start() {
        Thread.ofVirtual().name("heap-limiter").start(new SerialHeapLimiter()::run);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                collectIfGrown();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The pause grows with the live size, so a larger heap may gather more garbage. */
    void collectIfGrown() {
        if (usedBytes() - liveBytes > Math.max(GARBAGE_BYTES_MIN, liveBytes / 2)) {
            System.gc();
            liveBytes = usedBytes();
        }
    }

    private long usedBytes() {
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
