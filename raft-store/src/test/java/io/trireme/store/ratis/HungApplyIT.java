package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.health.Symptom;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;

final class HungApplyIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Transaction PUT = Transaction.put(Bytes.utf8("k"), Bytes.utf8("v"));

    @Test
    void leaderWhoseApplyThreadHangsIsReplacedAndLeadsOnlyAfterItRecovers(@TempDir Path folder)
            throws Exception {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll()) {
            String sick = group.awaitLeader();
            RatisStore healthy = group.store(group.follower());
            Lock applying = applyLock(group.store(sick));
            applying.lock();
            try {
                await().atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(StoreException.class)
                        .until(() -> {
                            healthy.commit(PUT);
                            return group.open().stream()
                                    .allMatch(
                                            store -> store.health().unhealthy().containsKey(sick));
                        });

                String successor =
                        await().atMost(LIMIT).until(group::awaitLeader, id -> !id.equals(sick));
                assertEquals(Symptom.Kind.APPLY, healthy.health().unhealthy().get(sick).kind());
                assertEquals(
                        new LeadershipOutcome.NotTaken(),
                        group.store(successor).moveLeadership(sick));
            } finally {
                applying.unlock();
            }

            await().atMost(LIMIT)
                    .until(() ->
                            group.store(group.awaitLeader()).moveLeadership(sick)
                                    instanceof LeadershipOutcome.Moved);
        }
    }

    @Test
    void transferWaitsForANewLeaderThatIsStillApplying(@TempDir Path folder) {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll()) {
            // A busy machine may hold an election of its own in between.
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .untilAsserted(() -> transferBackWhileApplying(group));
        }
    }

    private static void transferBackWhileApplying(TestGroup group) throws Exception {
        String first = group.awaitLeader();
        String second = group.follower();
        var back = new FutureTask<>(() -> group.store(second).moveLeadership(first));
        Lock applying = applyLock(group.store(second));
        applying.lock();
        try {
            group.store(first).commit(PUT);
            assertEquals(new LeadershipOutcome.Moved(), group.store(first).moveLeadership(second));
            Thread caller = Thread.ofPlatform().start(back);
            await().atMost(LIMIT).until(() -> caller.getState() != Thread.State.RUNNABLE);
        } finally {
            applying.unlock();
        }
        assertEquals(new LeadershipOutcome.Moved(), back.get());
    }

    /** The apply thread takes this lock to publish each change. */
    private static Lock applyLock(RatisStore store) throws ReflectiveOperationException {
        return (Lock) field(field(store, "watches"), "lock");
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
