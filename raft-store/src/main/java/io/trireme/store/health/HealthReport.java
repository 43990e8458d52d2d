package io.trireme.store.health;

import java.util.Map;
import java.util.Optional;

/**
 * A member's measurements and its result for itself.
 *
 * @param ageMillis above zero if another member relays the report
 * @param links the results of its probes, by peer
 * @param yields see {@link Health#shouldYield}
 */
public record HealthReport(
        String member,
        long ageMillis,
        long committed,
        Map<Signal, Long> delays,
        Map<String, Link> links,
        Optional<Symptom> symptom,
        boolean yields) {

    /**
     * The calls of one member to another.
     *
     * @param silenceMillis the time since the first probe without a response
     */
    public record Link(long silenceMillis, long roundTripMillis) {
        static final Link UNKNOWN = new Link(0, 0);
    }

    Link linkTo(String peer) {
        return links.getOrDefault(peer, Link.UNKNOWN);
    }

    HealthReport withAge(long millis) {
        return new HealthReport(member, millis, committed, delays, links, symptom, yields);
    }
}
