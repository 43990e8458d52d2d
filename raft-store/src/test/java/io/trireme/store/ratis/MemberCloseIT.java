package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.commons.support.ReflectionSupport.tryToReadFieldValue;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.trireme.store.Bytes;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.leader.LogInternals;

import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantReadWriteLock;

final class MemberCloseIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir private Path directory;

    /**
     * A leader's successor starts a new segment, and so an eviction, just when that leader stops.
     */
    @ParameterizedTest(name = "by Ratis itself: {0}")
    @ValueSource(booleans = {false, true})
    void closesWhileACacheEvictionIsDue(boolean byRatis) throws Exception {
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 1).openAll()) {
            String id = group.awaitLeader();
            RatisStore store = group.store(id);
            var division = ((RaftMember) field(RatisStore.class, "member", store)).division();
            var log = division.getRaftLog();
            for (int segment = 0; segment < 4; segment++) {
                store.commit(Transaction.put(Bytes.utf8("key"), Bytes.utf8("value")));
                LogInternals.closeSegment(log);
            }
            Revision last = store.currentRevision();
            var lock = (ReentrantReadWriteLock) field(RaftLogBase.class, "lock", log);
            var eviction = (AwaitToRun) field(SegmentedRaftLog.class, "cacheEviction", log);
            var evictor =
                    (Thread)
                            ((AtomicReference<?>) field(AwaitToRun.class, "daemon", eviction))
                                    .get();
            var close = new FutureTask<Void>(byRatis ? division::close : store::close, null);
            group.forget(id);

            // The lock is fair, so the close gets it before the eviction.
            lock.readLock().lock();
            try {
                Thread.ofPlatform().daemon().start(close);
                await().atMost(LIMIT).until(lock::hasQueuedThreads);
                eviction.signal();
                await().atMost(LIMIT)
                        .until(() -> !evictor.isAlive() || lock.hasQueuedThread(evictor));
            } finally {
                lock.readLock().unlock();
            }

            close.get(LIMIT.toSeconds(), SECONDS);
            store.close();
            assertEquals(last, group.openAll().store(id).currentRevision());
        }
    }

    private static Object field(Class<?> type, String name, Object target) throws Exception {
        return tryToReadFieldValue(type.getDeclaredField(name), target).get();
    }
}
