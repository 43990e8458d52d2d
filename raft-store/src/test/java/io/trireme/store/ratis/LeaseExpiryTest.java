package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.store.LeaseId;
import io.trireme.store.core.Command;
import io.trireme.store.core.Lease;
import io.trireme.store.core.StateTransition.LeaseChange;
import io.trireme.store.ratis.statemachine.LeaseClock;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

class LeaseExpiryTest {
    private static final int LEASES = 100;

    private final AtomicLong now = new AtomicLong();
    private final LeaseClock clock = new LeaseClock(now::get);
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

    /** Opens when so many proposals wait for it at once. */
    private final CountDownLatch several = new CountDownLatch(20);

    @Test
    void leasesThatAreOverTogetherEndSideBySide() {
        for (int id = 1; id <= LEASES; id++) {
            var lease = new Lease(new LeaseId(id), 1, 1, 1);
            clock.applied(new LeaseChange(lease.id(), true), Optional.of(lease));
        }
        now.set(2_000_000_000L);
        try (var _ = new LeaseExpiry("n1", clock, () -> true, this::end).start(fault::complete)) {
            await().until(() -> clock.over(1).isEmpty());
        }
        assertFalse(fault.isDone());
    }

    /** Else they would last for ever, and the member would seem well. */
    @Test
    void whatKeepsLeasesFromEndingIsAFaultOfTheMember() throws Exception {
        var broken = new IllegalStateException("nobody knows who leads");
        BooleanSupplier leads =
                () -> {
                    throw broken;
                };
        try (var _ = new LeaseExpiry("n1", clock, leads, this::end).start(fault::complete)) {
            assertEquals(broken, fault.get(30, TimeUnit.SECONDS));
        }
    }

    private void end(Command command) {
        several.countDown();
        try {
            several.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        LeaseId id = ((Command.ExpireLease) command).id();
        clock.applied(new LeaseChange(id, true), Optional.empty());
    }
}
