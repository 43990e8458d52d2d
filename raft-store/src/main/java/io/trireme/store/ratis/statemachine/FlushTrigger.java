package io.trireme.store.ratis.statemachine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The rule for flushing the rows between checkpoints. After a crash, a member applies every entry
 * since the last flush again, in cold code. The applying thread owns it.
 */
final class FlushTrigger {
    static final long ENTRIES_MIN = 500;

    /** Each flush brings the next compaction closer, so a larger state waits for more entries. */
    static final long STATE_BYTES_PER_ENTRY = 16 << 10;

    static final Duration PAUSE = Duration.ofSeconds(10);

    private long entries;
    private long checkedNanos;

    FlushTrigger(long nowNanos) {
        this.checkedNanos = nowNanos;
    }

    /** Counts an applied entry, and returns whether to flush now. */
    boolean applied(long nowNanos, LongSupplier stateBytes) {
        if (++entries < ENTRIES_MIN || nowNanos - checkedNanos < PAUSE.toNanos()) {
            return false;
        }
        checkedNanos = nowNanos;
        if (entries * STATE_BYTES_PER_ENTRY < stateBytes.getAsLong()) {
            return false;
        }
        entries = 0;
        return true;
    }
}
