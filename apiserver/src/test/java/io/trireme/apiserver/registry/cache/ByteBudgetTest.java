package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

final class ByteBudgetTest {
    private final AtomicInteger revoked = new AtomicInteger();

    private ByteBudget budget(Duration waitMax) {
        return new ByteBudget(100, waitMax, Duration.ZERO, revoked::incrementAndGet);
    }

    @Test
    void bytesThatAreNotFreeInTimeAre429AndNothingIsRevokedBeforeItSends()
            throws InterruptedException {
        var budget = budget(Duration.ofMillis(20));
        try (var _ = budget.reserve(60);
                var _ = budget.reserve(40)) {
            assertEquals(
                    429,
                    assertThrows(ApiStatusException.class, () -> budget.reserve(1))
                            .status()
                            .code());
        }
        budget.reserve(1000).close();
        assertEquals(0, revoked.get());
    }

    @Test
    void aRevocationInterruptsItsOwnerOnlyUntilItCloses() throws Exception {
        var budget = budget(Duration.ofMinutes(1));
        var held = budget.reserve(100);
        held.startSending();
        var other = new FutureTask<>(() -> budget.reserve(1));
        Thread.ofVirtual().start(other);
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        held.close();
        assertFalse(Thread.currentThread().isInterrupted());
        other.get().close();
        assertEquals(1, revoked.get());
    }
}
