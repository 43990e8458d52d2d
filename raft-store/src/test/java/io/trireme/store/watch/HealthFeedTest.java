package io.trireme.store.watch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.store.health.Health;
import io.trireme.store.health.Symptom;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

final class HealthFeedTest {
    private final HealthFeed feed = new HealthFeed(Health.initial("s1"));

    @Test
    void onlyASymptomEndsTheWait() throws Exception {
        var seen =
                new FutureTask<>(() -> {
                    feed.awaitSymptom();
                    return feed.current();
                });
        Thread sleeper = Thread.ofVirtual().start(seen);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> sleeper.getState() == Thread.State.WAITING);
        var unhealthy =
                new Health(
                        "s1",
                        new TreeMap<>(Map.of("s2", new Symptom(Symptom.Kind.DISK, "slow"))),
                        false);

        feed.publish(Health.initial("s1"));
        feed.publish(unhealthy);

        assertEquals(unhealthy, seen.get(1, TimeUnit.MINUTES));
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, feed::awaitSymptom);
    }
}
