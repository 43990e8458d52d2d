package io.trireme.benchmarks.against;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Random;

final class MeasurementsTest {
    private final Measurements measurements = new Measurements();
    private final Random random = new Random(1);

    /** The machine's speed drifts by a factor of two, and each build has 10 % of noise besides. */
    private void addRun(int run, Scenario row, Cost cost, double ratio) {
        for (int slice = 0; slice < 60; slice++) {
            double drift = 1 + random.nextDouble();
            measurements.add(
                    run,
                    row,
                    new Pair<>(drift, drift * ratio)
                            .map(value -> Map.of(cost, value * random.nextGaussian(1, 0.1))));
        }
    }

    private List<String> worseRows() {
        return measurements.worse().stream().map(line -> line.split(" ", 2)[0]).toList();
    }

    @Test
    void namesOnlyTheRowsThatLostTenPercent() {
        for (int run = 1; run <= 3; run++) {
            addRun(run, Scenario.CONFIGMAP, Cost.CPU, 1.1);
            addRun(run, Scenario.GET, Cost.CPU, 1);
            addRun(run, Scenario.POD, Cost.CPU, 0.7);
            addRun(run, Scenario.LIST, Cost.ALLOCATED, 1.1);
            addRun(run, Scenario.WATCH, Cost.COMPILERS, 2);
        }
        assertEquals(List.of("configmap", "list"), worseRows());
    }

    @Test
    void oneUnluckyClusterIsNoise() {
        addRun(1, Scenario.GET, Cost.CPU, 1);
        addRun(2, Scenario.GET, Cost.CPU, 1.3);
        addRun(3, Scenario.GET, Cost.CPU, 1);
        assertEquals(List.of(), worseRows());
    }

    @Test
    void oneExpensiveSliceIsNoise() {
        addRun(1, Scenario.GET, Cost.CPU, 1);
        measurements.add(
                1, Scenario.GET, new Pair<>(Map.of(Cost.CPU, 1.0), Map.of(Cost.CPU, 20.0)));
        assertEquals(List.of(), worseRows());
    }

    @Test
    void aSingleMeasurementIsJudgedByItsTolerance() {
        measurements.add(
                1,
                Scenario.MEMORY,
                new Pair<>(100.0, 120.0)
                        .map(mib -> Map.of(Cost.LIVE_HEAP, mib, Cost.RESIDENT, mib)));
        assertEquals(List.of("memory (live heap, MiB): 1.20"), measurements.worse());
    }
}
