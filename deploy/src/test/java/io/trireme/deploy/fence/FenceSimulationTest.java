package io.trireme.deploy.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.fence.FenceSimulation.Bug;
import io.trireme.deploy.fence.FenceSimulation.Harm;
import io.trireme.deploy.fence.FenceSimulation.Scenario;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Optional;
import java.util.stream.LongStream;

/**
 * {@code -Dsim.seed} repeats one seed, and {@code -Dfence.seeds} sets their number for each
 * scenario.
 */
final class FenceSimulationTest {
    private static final int SEEDS = Integer.getInteger("fence.seeds", 50);

    @ParameterizedTest
    @EnumSource
    void revokedPodNeverWritesAndEverythingRecovers(Scenario scenario) {
        Long only = Long.getLong("sim.seed");
        int moves = 0;
        int resets = 0;
        for (long seed : only == null ? LongStream.range(0, SEEDS).toArray() : new long[] {only}) {
            FenceSimulation.Result result = FenceSimulation.run(seed, scenario, Bug.NONE);
            assertEquals(
                    Optional.empty(),
                    result.harm(),
                    () -> "-Dsim.seed=" + seed + "\n" + String.join("\n", result.trace()));
            moves += scenario == Scenario.NO_VOLUMES ? result.revocations() : result.volumesMoved();
            resets += result.resets();
        }
        if (only == null) {
            assertTrue(
                    moves > (scenario == Scenario.NO_VOLUMES ? SEEDS : SEEDS / 2),
                    "only " + moves + " moves");
            assertEquals(scenario == Scenario.ALL_FAULTS, resets > 0);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void plantedBugDoesItsHarm(Bug bug) {
        Scenario scenario =
                switch (bug) {
                    case AGENT_NEVER_UNSTAGES -> Scenario.LOST_CONTROL_PLANE;
                    case SHUTDOWN_LEAVES_THE_WATCHDOG_RUNNING -> Scenario.MAINTENANCE;
                    default ->
                            bug.harm == Harm.REVOKED_POD_RUNS
                                    ? Scenario.NO_VOLUMES
                                    : Scenario.ALL_FAULTS;
                };

        assertTrue(
                LongStream.range(0, 1000)
                        .mapToObj(seed -> FenceSimulation.run(seed, scenario, bug).harm())
                        .anyMatch(Optional.of(bug.harm)::equals));
    }

    @Test
    void seedRepeatsItself() {
        assertEquals(
                FenceSimulation.run(7, Scenario.ALL_FAULTS, Bug.NONE),
                FenceSimulation.run(7, Scenario.ALL_FAULTS, Bug.NONE));
    }
}
