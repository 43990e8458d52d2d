package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.util.AwaitToRun;

import java.util.concurrent.CompletableFuture;

/**
 * Private parts of Ratis 3.3's log, used by reflection. Its public purge never reaches the open
 * segment or the most recent entries, and its close can deadlock.
 */
public final class LogInternals {
    private LogInternals() {}

    /** Closes the open segment; the next entry starts a new one. */
    public static void closeSegment(RaftLog log) {
        try (var _ = ((RaftLogBase) log).writeLock()) {
            Object cache = PrivateMember.LOG_CACHE.get(log);
            var open = (LogSegment) PrivateMember.GET_OPEN_SEGMENT.call(cache);
            if (open != null && (boolean) PrivateMember.HAS_ENTRIES.call(open)) {
                PrivateMember.CLOSE_SEGMENT.call(PrivateMember.LOG_WORKER.get(log), open);
                PrivateMember.ROLL_OPEN_SEGMENT.call(cache, false);
            }
        }
    }

    /** Deletes the closed segments that end at or before an index, which a snapshot must cover. */
    public static CompletableFuture<?> purge(RaftLog log, long index) {
        return (CompletableFuture<?>) PrivateMember.PURGE.call(log, index);
    }

    /**
     * Stops the thread that evicts cached segments. Closing the log would join it under the log's
     * write lock, which that thread may be waiting for.
     */
    public static void stopCacheEviction(RaftLog log) {
        ((AwaitToRun) PrivateMember.CACHE_EVICTION.get(log)).close();
    }
}
