package io.trireme.operations.status;

import io.trireme.store.health.Symptom;

import java.util.Map;
import java.util.Optional;

/**
 * One server's findings on health, as its peers get them.
 *
 * @param unhealthy the cause for each member that it finds unhealthy, itself included
 * @param loading whether its controller manager or scheduler cannot take a Lease yet
 * @param stalled the cause for each component that it leads and that gets no work done
 */
public record HealthFindings(
        Map<String, String> unhealthy, boolean loading, Map<String, String> stalled) {
    /** Also stands for a server that is unreachable, or has no report. */
    static final HealthFindings NONE = new HealthFindings(Map.of(), false, Map.of());

    /** Whether a cause says more about a server that is down than that it does not respond. */
    static boolean explainsExit(String cause) {
        return cause.equals(Symptom.DIFFERS.cause()) || cause.equals(Symptom.DAMAGED.cause());
    }

    Optional<String> findCause(String server) {
        return Optional.ofNullable(unhealthy.get(server));
    }

    Optional<String> findStall(String component) {
        return Optional.ofNullable(stalled.get(component));
    }
}
