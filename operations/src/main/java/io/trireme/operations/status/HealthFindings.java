package io.trireme.operations.status;

import io.trireme.store.health.Symptom;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One server's findings on health, as its peers and {@code trireme status} get them.
 *
 * @param unhealthy the cause for each member that it finds unhealthy, itself included
 * @param loading whether its controller manager or scheduler cannot take a Lease yet
 * @param stalled the cause for each component that it leads and that gets no work done
 */
public record HealthFindings(
        Map<String, String> unhealthy, boolean loading, Map<String, String> stalled) {
    /** Also stands for a server that is unreachable, or too old to report. */
    static final HealthFindings NONE = new HealthFindings(Map.of(), false, Map.of());

    /** A server that may have a report. */
    interface Reporter {
        String name();

        boolean ready();

        HealthFindings health();
    }

    /**
     * Returns why a server is unhealthy. Its own finding is the most exact. That of another server
     * counts only if that one is ready and healthy: to a server that is cut off, all others look
     * unhealthy.
     */
    static Optional<String> findCause(Reporter server, List<? extends Reporter> all) {
        return finding(server, server)
                .or(() ->
                        all.stream()
                                .filter(other -> other.ready() && finding(other, other).isEmpty())
                                .flatMap(other -> finding(other, server).stream())
                                .findFirst());
    }

    /** Whether a cause says more about a server that is down than that it does not respond. */
    static boolean explainsExit(String cause) {
        return cause.equals(Symptom.DIFFERS.cause()) || cause.equals(Symptom.DAMAGED.cause());
    }

    private static Optional<String> finding(Reporter by, Reporter about) {
        return Optional.ofNullable(by.health().unhealthy().get(about.name()));
    }

    Optional<String> findStall(String component) {
        return Optional.ofNullable(stalled.get(component));
    }
}
