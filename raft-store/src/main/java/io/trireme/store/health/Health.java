package io.trireme.store.health;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The health of all members, as one of them sees it.
 *
 * @param unhealthy by member id; may include {@code self}
 * @param othersCanServe whether a quorum of healthy voters exists without {@code self}
 * @param stalled whether {@code self} has made no progress for so long that requests time out
 */
public record Health(
        String self,
        SortedMap<String, Symptom> unhealthy,
        boolean othersCanServe,
        boolean stalled) {
    public Health {
        unhealthy = Collections.unmodifiableSortedMap(new TreeMap<>(unhealthy));
    }

    /** The result of a member that is not stalled. */
    public Health(String self, SortedMap<String, Symptom> unhealthy, boolean othersCanServe) {
        this(self, unhealthy, othersCanServe, false);
    }

    /** The state before the first observation. */
    public static Health initial(String self) {
        return new Health(self, new TreeMap<>(), false);
    }

    public Optional<Symptom> findOwn() {
        return Optional.ofNullable(unhealthy.get(self));
    }

    /** Whether this member should leave leadership and clients to the others. */
    public boolean shouldYield() {
        return othersCanServe && unhealthy.containsKey(self);
    }

    /** The explanation for a client that is sent away; empty unless {@link #shouldYield}. */
    public Optional<String> findYieldReason() {
        return findOwn()
                .filter(_ -> othersCanServe)
                .map(own ->
                        "%s is unhealthy (%s); use another server".formatted(self, own.cause()));
    }
}
