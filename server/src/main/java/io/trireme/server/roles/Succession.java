package io.trireme.server.roles;

import static java.util.Objects.requireNonNull;

import io.trireme.config.wait.Wait;
import io.trireme.operations.status.ElectedLeases.Elected;

import java.time.Duration;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps a server that stops from handing on the log while others take over its roles. No write is
 * done until the log has its next leader, and a new leader of the controllers has several to do at
 * once: to take the Lease, and to begin. So each waits for its turn, the log last.
 *
 * <p>A part of the server that does nothing but to be closed, after the roles and before the store.
 */
public final class Succession implements AutoCloseable {
    private static final Duration LOOK_PERIOD = Duration.ofMillis(10);

    private final String self;
    private final BooleanSupplier matters;
    private final Supplier<? extends Collection<Elected>> leases;
    private final Limits limits;

    /**
     * How long to wait at most, from the start.
     *
     * @param taken for others to take what is free; nobody may be left who could
     * @param atWork for those who have taken it to begin their work
     */
    record Limits(Duration taken, Duration atWork) {
        static final Limits DEFAULT = new Limits(Duration.ofMillis(500), Duration.ofSeconds(2));
    }

    /** How far a role is on its way to another server. */
    private enum Handoff {
        FREE,
        TAKEN,
        /** Its first second as leader is over, since it has renewed the Lease. */
        AT_WORK
    }

    /**
     * @param self this server's name
     * @param matters whether this server leads the log, and there is another
     * @param leases of the roles, as they are now
     */
    public Succession(
            String self, BooleanSupplier matters, Supplier<? extends Collection<Elected>> leases) {
        this(self, matters, leases, Limits.DEFAULT);
    }

    Succession(
            String self,
            BooleanSupplier matters,
            Supplier<? extends Collection<Elected>> leases,
            Limits limits) {
        this.self = requireNonNull(self, "self");
        this.matters = requireNonNull(matters, "matters");
        this.leases = requireNonNull(leases, "leases");
        this.limits = requireNonNull(limits, "limits");
    }

    /** Returns when other servers are at work in each role, or when there was time enough. */
    @Override
    public void close() {
        if (!matters.getAsBoolean()) {
            return;
        }
        Wait taken = Wait.upTo(limits.taken()).every(LOOK_PERIOD);
        Wait atWork = Wait.upTo(limits.atWork()).every(LOOK_PERIOD);
        try {
            for (var least = least(); least != Handoff.AT_WORK; least = least()) {
                if (!(least == Handoff.FREE ? taken : atWork).pause()) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Handoff least() {
        return leases.get().stream()
                .map(this::standing)
                .min(Handoff::compareTo)
                .orElse(Handoff.AT_WORK);
    }

    private Handoff standing(Elected lease) {
        if (lease.holder().isEmpty() || lease.holder().equals(self)) {
            return Handoff.FREE;
        }
        return lease.renewed().equals(lease.since()) ? Handoff.TAKEN : Handoff.AT_WORK;
    }
}
