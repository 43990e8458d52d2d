package io.trireme.apiserver.flowcontrol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.flowcontrol.SeatAllocation.Bounds;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.OptionalLong;

final class SeatAllocationTest {
    private static final List<Bounds> LEVELS =
            List.of(new Bounds(10, 100, 300), new Bounds(50, 100, 120), new Bounds(100, 100, 300));

    private static LevelConfig level(long shares, long lendable, OptionalLong borrowing) {
        return new LevelConfig(
                "l", "", false, shares, lendable, borrowing, QueueSet.Shape.NO_QUEUING);
    }

    private static int[] limits(int... wanted) {
        return SeatAllocation.limits(LEVELS, wanted);
    }

    @Test
    void boundsFollowSharesAndPercentages() {
        var levels = List.of(level(1, 50, OptionalLong.of(10)), level(2, 0, OptionalLong.empty()));
        assertEquals(
                List.of(new Bounds(17, 34, 37), new Bounds(67, 67, 100)),
                SeatAllocation.bounds(100, levels));
    }

    @Test
    void largestValuesDoNotOverflow() {
        var huge = level(Integer.MAX_VALUE, 100, OptionalLong.of(Integer.MAX_VALUE));
        assertEquals(
                new Bounds(0, 325, 650),
                SeatAllocation.bounds(650, List.of(huge, huge)).getFirst());
    }

    @Test
    void idleLevelsKeepTheirNominalSeats() {
        assertArrayEquals(new int[] {100, 100, 100}, limits(0, 0, 0));
    }

    @Test
    void busyLevelBorrowsWhatIsLendableUpToItsUpperBound() {
        assertArrayEquals(new int[] {10, 50, 240}, limits(0, 0, 1000));
        assertArrayEquals(new int[] {80, 120, 100}, limits(0, 1000, 0));
    }

    @Test
    void lenderReclaimsItsSeats() {
        assertArrayEquals(new int[] {100, 70, 130}, limits(100, 70, 1000));
    }
}
