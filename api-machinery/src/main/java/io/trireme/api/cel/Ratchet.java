package io.trireme.api.cel;

import io.trireme.api.schema.Correlation;

import java.util.Optional;

/**
 * Whether what a rule finds at a place is old: the value did not change, or, where it cannot be
 * compared, the nearest value around it did not. Then it is a warning only (KEP-4008).
 *
 * @param present of this place
 * @param around of the nearest place above that can be compared
 */
record Ratchet(Optional<Correlation> present, Optional<Correlation> around) {
    static final Ratchet NONE = new Ratchet(Optional.empty(), Optional.empty());

    static Ratchet ofObject(Correlation object) {
        return new Ratchet(Optional.of(object), Optional.empty());
    }

    boolean unchanged() {
        return Correlation.isUnchanged(present.or(() -> around));
    }

    Ratchet key(String name) {
        return present.isEmpty() ? this : new Ratchet(present.get().key(name), present);
    }

    Ratchet index(int index) {
        return present.isEmpty() ? this : new Ratchet(present.get().index(index), present);
    }
}
