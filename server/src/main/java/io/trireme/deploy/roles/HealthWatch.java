package io.trireme.deploy.roles;

import io.trireme.store.health.Health;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The store's health model, as a candidate for a Lease reads it.
 *
 * @param ping completes when the named member responds, and must not block
 */
record HealthWatch(Supplier<Health> health, Function<String, CompletableFuture<Void>> ping) {
    private static final Duration POLL = Duration.ofMillis(200);

    boolean shouldYield() {
        return health.get().shouldYield();
    }

    /**
     * Blocks until the server is unhealthy although it responds, and this one is healthy. A server
     * that does not respond is left to {@link SilenceWatch}, whose tolerance grows with the Lease.
     */
    void awaitUnhealthy(String server) throws InterruptedException {
        var responded = new AtomicBoolean();
        while (true) {
            Thread.sleep(POLL);
            Health now = health.get();
            if (now.findOwn().isPresent() || !now.unhealthy().containsKey(server)) {
                responded.set(false);
            } else if (responded.get()) {
                return;
            } else {
                var _ = ping.apply(server).thenRun(() -> responded.set(true));
            }
        }
    }
}
