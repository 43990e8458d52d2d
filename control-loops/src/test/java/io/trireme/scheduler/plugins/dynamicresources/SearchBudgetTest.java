package io.trireme.scheduler.plugins.dynamicresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class SearchBudgetTest {
    private long nanos;
    private final SearchBudget.Throttle throttle = new SearchBudget.Throttle(() -> nanos);

    @Test
    void endlessCostlySearchesGetAFifthOfTheTime() {
        int costly = 0;
        for (int i = 0; i < 10_000; i++) {
            var budget = new SearchBudget(throttle);
            costly += budget.isThrottled() ? 0 : 1;
            budget.beginNode();
            budget.charge(5_000);
            assertThrows(
                    SearchBudget.ExhaustedException.class, () -> budget.charge(Long.MAX_VALUE));
            nanos += 100_000_000;
            budget.endNode();
        }

        assertEquals(2002, costly);
    }

    @Test
    void ordinarySearchOfALargeClusterIsNotCostly() {
        var budget = new SearchBudget(throttle);
        for (int node = 0; node < 5000; node++) {
            budget.beginNode();
            budget.charge(400);
            nanos += 1_000_000;
            budget.endNode();
        }

        assertFalse(new SearchBudget(throttle).isThrottled());
    }
}
