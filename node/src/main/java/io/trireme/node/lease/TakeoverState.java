package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.lease.FenceDeclaration;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The decision whether a starting agent may take its node's Lease. It is pure and not thread-safe.
 */
final class TakeoverState {
    /** Longer than the period of any agent's renewals. */
    private static final Duration SILENCE_MIN = Duration.ofSeconds(15);

    enum Outcome {
        TAKE,
        /** Another machine has the Lease, and may be gone. */
        WAIT,
        /** Another machine has renewed the Lease while this agent ran. */
        DUPLICATE
    }

    private final LeaseHolder own;
    private Optional<String> renewal = Optional.empty();
    private Optional<Duration> silentSince = Optional.empty();
    private boolean duplicate;

    TakeoverState(LeaseHolder own) {
        this.own = own;
    }

    /**
     * @param now on a monotonic clock
     */
    Outcome observe(Optional<Lease> lease, Duration now) {
        Optional<LeaseHolder> other =
                lease.flatMap(LeaseHolder::find)
                        .filter(holder -> !holder.boot().equals(own.boot()));
        if (other.isEmpty()) {
            return duplicate ? Outcome.DUPLICATE : Outcome.TAKE;
        }
        boolean displaced = other.get().previousBoot().equals(own.boot());
        if (!displaced && other.get().machine().equals(own.machine())) {
            return Outcome.TAKE;
        }
        var latest = Optional.of(String.valueOf(lease.orElseThrow().getSpec().getRenewTime()));
        duplicate |= renewal.isPresent() && !renewal.equals(latest);
        if (silentSince.isEmpty() || !renewal.equals(latest)) {
            silentSince = Optional.of(now);
        }
        renewal = latest;
        Duration needed =
                Collections.max(
                        List.of(
                                SILENCE_MIN,
                                FenceDeclaration.of(lease.orElseThrow()).stoppedAfter()));
        // A known copy must not take over while its original is only restarting.
        if ((displaced || !duplicate)
                && now.minus(silentSince.orElseThrow()).compareTo(needed) >= 0) {
            return Outcome.TAKE;
        }
        return duplicate ? Outcome.DUPLICATE : Outcome.WAIT;
    }

    /** Starts counting again: the holder cannot renew while the control plane is down. */
    void readFailed() {
        silentSince = Optional.empty();
    }
}
