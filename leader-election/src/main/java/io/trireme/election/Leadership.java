package io.trireme.election;

import static java.util.Objects.requireNonNull;

import io.trireme.client.Fence;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The leader as this candidate last observed it.
 *
 * @param holder the holder's name without its term's suffix; empty if the lease is free
 * @param since when the holder's term began, by the holder's clock
 * @param transitions how often the holder has changed
 * @param fence this candidate's fence, while it is the leader
 * @param age the time since the lease was last seen to change, as it does on each renewal; empty
 *     before the first read
 */
public record Leadership(
        String holder,
        Optional<Instant> since,
        int transitions,
        Optional<Fence> fence,
        Optional<Duration> age) {
    public Leadership {
        requireNonNull(holder, "holder");
        requireNonNull(since, "since");
        requireNonNull(fence, "fence");
        requireNonNull(age, "age");
    }

    /** Returns whether this candidate is the leader. */
    public boolean leading() {
        return fence.isPresent();
    }

    /** The candidate's name in a Lease's {@code holderIdentity}. */
    public static String holderName(String holderIdentity) {
        int suffix = holderIdentity.lastIndexOf('_');
        return suffix < 0 ? holderIdentity : holderIdentity.substring(0, suffix);
    }
}
