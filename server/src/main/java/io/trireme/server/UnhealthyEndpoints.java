package io.trireme.server;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The thread that keeps unhealthy servers out of the Service {@code kubernetes}. Such a server may
 * be unable to write, so the Raft leader's server removes it.
 */
final class UnhealthyEndpoints {
    private static final Duration POLL = Duration.ofMillis(200);

    private UnhealthyEndpoints() {}

    /**
     * @param exclude receives the names of the servers whenever they change
     */
    static AutoCloseable start(
            HealthFeed health, BooleanSupplier isRaftLeader, Consumer<Set<String>> exclude) {
        var thread =
                BackgroundLoop.restarting(
                                "unhealthy-endpoints",
                                () -> {
                                    Optional<Set<String>> last = Optional.empty();
                                    while (true) {
                                        Health now = health.current();
                                        Set<String> next = plan(now, isRaftLeader);
                                        if (last.filter(next::equals).isEmpty()) {
                                            exclude.accept(next);
                                            last = Optional.of(next);
                                        }
                                        if (now.unhealthy().isEmpty()) {
                                            health.awaitSymptom();
                                        } else {
                                            Thread.sleep(POLL);
                                        }
                                    }
                                })
                        .start();
        return thread::stop;
    }

    /**
     * @param isRaftLeader may wait for the disk, so only a healthy server calls it
     */
    static Set<String> plan(Health health, BooleanSupplier isRaftLeader) {
        if (health.findOwn().isPresent()) {
            return health.shouldYield() ? Set.of(health.self()) : Set.of();
        }
        return !health.unhealthy().isEmpty() && isRaftLeader.getAsBoolean()
                ? health.unhealthy().keySet()
                : Set.of();
    }
}
