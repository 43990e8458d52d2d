package io.trireme.store.health;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Decides whether a member is much slower than a quorum of the others, with hysteresis. */
final class OutlierDetector {
    /** A symptom outlasts its cause by this long, and twice as long after each relapse. */
    private static final long HOLD_MILLIS_MIN = 5_000;

    private static final long HOLD_MILLIS_MAX = 40_000;
    private static final long RELAPSE_MILLIS = 30_000;

    private final Map<Signal, Long> outlierSince = new EnumMap<>(Signal.class);
    private Optional<Symptom> held = Optional.empty();
    private long holdMillis = HOLD_MILLIS_MIN;
    private long heldUntil = -RELAPSE_MILLIS;

    /**
     * @param starting whether the member still catches up after its start, which needs no hold
     */
    Optional<Symptom> update(Map<Signal, Long> own, Voters others, boolean starting, long now) {
        Optional<Symptom> found = Optional.empty();
        for (Signal signal : Signal.values()) {
            long millis = own.getOrDefault(signal, 0L);
            if (!isOutlier(signal, millis, others)) {
                outlierSince.remove(signal);
                continue;
            }
            long lasted = now - outlierSince.computeIfAbsent(signal, _ -> now);
            if (found.isEmpty()
                    && millis >= signal.limitMillis
                    && lasted >= signal.type.confirmMillis) {
                found = Optional.of(signal.symptom(millis));
            }
        }
        return starting ? found : hold(found, now);
    }

    private static boolean isOutlier(Signal signal, long millis, Voters others) {
        boolean stall = signal.type == Signal.Type.STALL;
        // A stall is confirmed while it grows, so that the confirmation adds no delay.
        long early = stall ? signal.type.confirmMillis : 0;
        return millis >= signal.limitMillis - early
                && others.replacements(stall).stream()
                                .map(other -> other.delays().get(signal))
                                // A member that has not measured a signal yet is no evidence.
                                .filter(theirs ->
                                        theirs != null && theirs * signal.type.factor <= millis)
                                .count()
                        >= others.quorum();
    }

    private Optional<Symptom> hold(Optional<Symptom> found, long now) {
        if (found.isPresent()) {
            if (held.isEmpty()) {
                boolean relapse = now - heldUntil < RELAPSE_MILLIS;
                holdMillis = relapse ? Math.min(2 * holdMillis, HOLD_MILLIS_MAX) : HOLD_MILLIS_MIN;
            }
            held = found;
            heldUntil = now + holdMillis;
            return found;
        }
        held = held.filter(_ -> now < heldUntil);
        return held.map(last -> new Symptom(last.kind(), "on probation after: " + last.cause()));
    }
}
