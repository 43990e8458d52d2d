package io.trireme.benchmarks.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.List;

class StepTest {
    @Test
    void nodesDoubleUpToTheLastStep() {
        assertEquals(
                List.of(
                        new Step(1_000, 30_000),
                        new Step(2_000, 60_000),
                        new Step(4_000, 120_000),
                        new Step(5_000, 150_000)),
                Step.plan(1_000, new Step(5_000, 150_000)));
    }

    @Test
    void smallClusterHasOneStep() {
        assertEquals(List.of(new Step(6, 60)), Step.plan(125, new Step(6, 60)));
    }

    @Test
    void podsMustFitTheNodes() {
        assertThrows(IllegalArgumentException.class, () -> Step.plan(1, new Step(100, 150_000)));
        assertThrows(IllegalArgumentException.class, () -> Step.plan(1, new Step(100, 99)));
    }

    @Test
    void aLargeStepIsSplitEvenly() {
        assertEquals(List.of(0, 125), HollowNodeProcesses.planBounds(0, 125));
        assertEquals(List.of(0, 1_250, 2_500), HollowNodeProcesses.planBounds(0, 2_500));
    }

    @Test
    void noProcessIsEmpty() {
        assertEquals(List.of(1, 2), HollowNodeProcesses.planBounds(1, 2));
    }

    @Test
    void noProcessSpansTheLastAddressRange() {
        assertEquals(List.of(4_000, 4_096, 5_000), HollowNodeProcesses.planBounds(4_000, 5_000));
    }
}
