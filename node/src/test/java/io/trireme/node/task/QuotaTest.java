package io.trireme.node.task;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class QuotaTest {
    private final Quota<String> quota = new Quota<>(5, 3);

    @Test
    void ownerAtItsShareLeavesTheRestToOthers() {
        assertTrue(quota.tryAcquire("a", 3));
        assertFalse(quota.tryAcquire("a", 1));
        assertTrue(quota.tryAcquire("b", 2));
    }

    @Test
    void totalHoldsUntilARelease() {
        assertTrue(quota.tryAcquire("a", 3));
        assertFalse(quota.tryAcquire("b", 3));
        quota.release("a", 1);
        assertTrue(quota.tryAcquire("b", 3));
    }
}
