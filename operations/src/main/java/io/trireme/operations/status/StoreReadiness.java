package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import io.trireme.apiserver.Readiness;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;
import io.trireme.store.health.Health;

import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Whether this server's member of the store can serve: it knows a leader, has heard of it lately,
 * and is not far behind, and need not yield to healthier members. From memory, so it costs nothing
 * and works when nothing else does.
 */
public final class StoreReadiness implements Readiness {
    /** What probes and scripts ask a Kubernetes API server for: {@code /readyz/etcd}. */
    private static final String NAME = "etcd";

    private static final long LAG_MAX = 10_000;

    private final Store store;
    private final Supplier<Health> health;

    public StoreReadiness(Store store, Supplier<Health> health) {
        this.store = requireNonNull(store, "store");
        this.health = requireNonNull(health, "health");
    }

    /**
     * For {@code /livez}: only what a new start may repair. A quorum does not come back by that, so
     * its loss is no reason.
     */
    public static Readiness liveness(Store store) {
        return () -> check(store.status().fault().orElse(""));
    }

    @Override
    public SortedMap<String, String> checks() {
        // Health comes first: the store's status may wait for the disk that has stalled.
        Health now = health.get();
        return check(
                now.shouldYield() || now.stalled()
                        ? now.findOwn().orElseThrow().cause()
                        : reason(store.status()));
    }

    private static SortedMap<String, String> check(String reason) {
        var checks = new TreeMap<String, String>();
        checks.put(NAME, reason);
        return checks;
    }

    private static String reason(StoreStatus status) {
        if (status.fault().isPresent()) {
            return status.fault().get();
        }
        if (status.leader().isEmpty()) {
            return "no leader is known (role "
                    + status.role().name().toLowerCase(Locale.ROOT)
                    + ", term "
                    + status.term()
                    + "); a quorum of the servers may be down";
        }
        if (status.lastContact().compareTo(ClusterView.SILENCE_MAX) > 0) {
            return "no contact with "
                    + (status.role() == StoreStatus.Role.LEADER ? "a quorum" : "the leader")
                    + " for "
                    + status.lastContact().toSeconds()
                    + " s";
        }
        return status.lag() > LAG_MAX ? status.lag() + " log entries behind" : "";
    }
}
