package io.trireme.server.roles;

import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The store's health model, as a candidate for a Lease reads it.
 *
 * @param ping completes when the named member responds, and must not block
 */
record HealthWatch(HealthFeed health, Function<String, CompletableFuture<Void>> ping) {
    private static final Duration POLL = Duration.ofMillis(200);

    boolean shouldYield() {
        return health.current().shouldYield();
    }

    /**
     * Blocks until the server is unhealthy although it responds, and this one is healthy. A server
     * that does not respond is left to {@link SilenceWatch}, whose tolerance grows with the Lease.
     */
    void awaitUnhealthy(String server) throws InterruptedException {
        while (true) {
            health.awaitSymptom();
            var responded = new AtomicBoolean();
            do {
                if (isUnhealthy(server)) {
                    if (responded.get()) {
                        return;
                    }
                    var _ = ping.apply(server).thenRun(() -> responded.set(true));
                }
                Thread.sleep(POLL);
            } while (isUnhealthy(server));
        }
    }

    private boolean isUnhealthy(String server) {
        Health now = health.current();
        return now.findOwn().isEmpty() && now.unhealthy().containsKey(server);
    }
}
