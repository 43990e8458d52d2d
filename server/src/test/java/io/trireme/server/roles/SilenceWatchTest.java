package io.trireme.server.roles;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Members;
import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The standby s1 watches s2, which has responded once. */
final class SilenceWatchTest {
    private final HealthFeed probes = new HealthFeed(Health.initial("s1"));

    @Test
    void silenceCountsOnlyWhileAQuorumResponds() throws Exception {
        var members =
                Stream.of("s1", "s2", "s3")
                        .map(id -> new Members.Member(id, id + ":1", Optional.empty(), false))
                        .toList();
        var watch = new SilenceWatch("s1", Duration.ofSeconds(8), () -> members, probes);
        var reported =
                new FutureTask<>(() -> {
                    watch.await("s2");
                    return true;
                });
        Thread thread = Thread.ofVirtual().start(reported);
        try {
            await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
            probes.responded("s2");
            assertThrows(TimeoutException.class, () -> reported.get(3, TimeUnit.SECONDS));

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        probes.responded("s3");
                        return reported.isDone();
                    });

            assertTrue(reported.get());
        } finally {
            thread.interrupt();
        }
    }
}
