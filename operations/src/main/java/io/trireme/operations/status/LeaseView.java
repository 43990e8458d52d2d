package io.trireme.operations.status;

import io.trireme.operations.status.ElectedLeases.Elected;
import io.trireme.store.Revision;

import java.time.Duration;
import java.util.Optional;

/**
 * A component's Lease as this server has observed it.
 *
 * @param token the fencing token of its term
 * @param age the time since this server saw it change, as it does on each renewal
 * @param handover how it left its previous holder; empty if this server did not see that
 */
record LeaseView(
        String role,
        Elected lease,
        Optional<Revision> token,
        Duration age,
        Optional<Handover> handover) {
    /**
     * A change of holder.
     *
     * @param from empty if the previous holder is unknown
     * @param silence for how long the previous holder had not renewed the Lease
     * @param nanos when this server saw the change
     */
    record Handover(Optional<String> from, Kind kind, Duration silence, long nanos) {}

    /** The state in which the new holder found the Lease. */
    enum Kind {
        ABSENT,
        RELEASED,
        EXPIRED,
        /** Its holder's process had exited. */
        EXITED,
        /** Its holder had stopped responding. */
        SILENT,
        /** Its holder was unhealthy. */
        UNHEALTHY,
        /** None of these, as far as this server saw. */
        HELD
    }

    /** The role as a sentence names it. */
    String component() {
        return role.replace('-', ' ');
    }

    Optional<String> holder() {
        return Optional.of(lease.holder()).filter(name -> !name.isEmpty());
    }

    /** Whether it has a holder that did not renew it in time. */
    boolean isLapsed() {
        return holder().isPresent() && age.compareTo(lease.duration()) > 0;
    }
}
