package io.trireme.server.roles;

import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import java.time.Duration;

/** The store's health model, as a candidate for a Lease reads it. */
record HealthWatch(HealthFeed health) {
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
            boolean wasUnhealthy = isUnhealthy(server);
            long responses = health.responses(server);
            Thread.sleep(POLL);
            if (wasUnhealthy && health.responses(server) > responses && isUnhealthy(server)) {
                return;
            }
        }
    }

    private boolean isUnhealthy(String server) {
        Health now = health.current();
        return now.findOwn().isEmpty() && now.unhealthy().containsKey(server);
    }
}
