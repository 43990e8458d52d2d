package io.trireme.store.ratis.leader;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletableFuture;

/**
 * Private parts of Ratis 3.3.0's log, used by reflection. Its public purge never reaches the open
 * segment or the most recent entries, and its close can deadlock.
 */
public final class LogInternals {
    private LogInternals() {}

    /** Closes the open segment; the next entry starts a new one. */
    public static void closeSegment(RaftLog log) {
        try (var _ = ((RaftLogBase) log).writeLock()) {
            Object cache = field(log, "cache");
            var open = (LogSegment) call(cache, "getOpenSegment");
            if (open != null && (boolean) call(open, "hasEntries")) {
                call(field(log, "fileLogWorker"), "closeLogSegment", LogSegment.class, open);
                call(cache, "rollOpenSegment", boolean.class, false);
            }
        }
    }

    /** Deletes the closed segments that end at or before an index, which a snapshot must cover. */
    public static CompletableFuture<?> purge(RaftLog log, long index) {
        return (CompletableFuture<?>) call(log, "purgeImpl", long.class, index);
    }

    /**
     * Stops the thread that evicts cached segments. Closing the log would join it under the log's
     * write lock, which that thread may be waiting for.
     */
    public static void stopCacheEviction(RaftLog log) {
        ((AwaitToRun) field(log, "cacheEviction")).close();
    }

    private static Object field(RaftLog log, String name) {
        try {
            return accessible(SegmentedRaftLog.class.getDeclaredField(name)).get(log);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    private static Object call(Object target, String name) {
        try {
            return accessible(target.getClass().getDeclaredMethod(name)).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    private static Object call(Object target, String name, Class<?> type, Object argument) {
        try {
            return accessible(target.getClass().getDeclaredMethod(name, type))
                    .invoke(target, argument);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }

    private static IllegalStateException failure(String name, ReflectiveOperationException cause) {
        return cause instanceof InvocationTargetException
                ? new IllegalStateException("Ratis failed in " + name, cause.getCause())
                : new IllegalStateException("this version of Ratis has no " + name, cause);
    }
}
