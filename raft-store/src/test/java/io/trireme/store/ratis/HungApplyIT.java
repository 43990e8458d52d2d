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
            // The apply thread takes this lock to publish each change.
            var applying = (Lock) field(field(group.store(sick), "watches"), "lock");
            applying.lock();
            try {
                await().atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(StoreException.class)
                        .until(
                                () -> {
                                    healthy.commit(PUT);
                                    return group.open().stream()
                                            .allMatch(
                                                    store ->
                                                            store.health()
                                                                    .unhealthy()
                                                                    .containsKey(sick));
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
                    .until(
                            () ->
                                    group.store(group.awaitLeader()).moveLeadership(sick)
                                            instanceof LeadershipOutcome.Moved);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
