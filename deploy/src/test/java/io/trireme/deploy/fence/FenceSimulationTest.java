package io.trireme.deploy.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.fence.FenceSimulation.Bug;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Optional;
import java.util.stream.LongStream;

/** {@code -Dsim.seed} repeats one seed, and {@code -Dfence.seeds} sets their number. */
final class FenceSimulationTest {
    private static final int SEEDS = Integer.getInteger("fence.seeds", 100);

    @Test
    void revokedPodNeverRunsAndEverythingRecovers() {
        Long only = Long.getLong("sim.seed");
        int revocations = 0;
        for (long seed : only == null ? LongStream.range(0, SEEDS).toArray() : new long[] {only}) {
            FenceSimulation.Result result = FenceSimulation.run(seed, Bug.NONE);
            assertEquals(
                    Optional.empty(),
                    result.violation(),
                    () -> "-Dsim.seed=" + seed + "\n" + String.join("\n", result.trace()));
            revocations += result.revocations();
        }
        assertTrue(only != null || revocations > SEEDS, "only " + revocations + " revocations");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void plantedBugLetsARevokedPodRun(Bug bug) {
        assertTrue(
                LongStream.range(0, 1000)
                        .mapToObj(seed -> FenceSimulation.run(seed, bug).violation().orElse(""))
                        .anyMatch(violation -> violation.endsWith("although it is revoked")));
    }

    @Test
    void seedRepeatsItself() {
        assertEquals(FenceSimulation.run(7, Bug.NONE), FenceSimulation.run(7, Bug.NONE));
    }
}
