package io.trireme.chaos.report;

import java.time.Duration;
import java.util.Map;

/**
 * One fault and the outages that it caused.
 *
 * @param description what was done, such as "kill the store leader"
 * @param server the server that it was done to; empty if it concerns the whole cluster
 * @param start since the start of the scenario
 * @param end when the fault was healed, since the start of the scenario
 * @param outages without the functions that were not measured
 */
public record FaultResult(
        Kind kind,
        String description,
        String server,
        Duration start,
        Duration end,
        Map<Measured, Outage> outages) {
    public FaultResult {
        outages = Map.copyOf(outages);
    }

    /** The way in which the other servers learn of a fault, which decides how long they need. */
    public enum Kind {
        /** A process dies, and the kernel closes its connections. */
        KILL,
        /** A machine stops responding, and only timeouts reveal it. */
        SILENCE,
        /** A server runs on with a failing disk or link, and only its progress reveals it. */
        DEGRADATION,
        /** An operator's orderly procedure. */
        MAINTENANCE
    }
}
