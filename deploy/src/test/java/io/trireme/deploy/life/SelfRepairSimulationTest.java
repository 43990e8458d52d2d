package io.trireme.deploy.life;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.chaos.life.plan.PlanText;
import io.trireme.deploy.life.runtime.Simulated;
import io.trireme.store.ratis.files.RepairRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A server with a damaged log is killed after each change of its record, and so after each stage of
 * its repair. It needs no administrator.
 */
@ExtendWith(Simulated.class)
final class SelfRepairSimulationTest {
    @Test
    void repairSurvivesACrashAfterEachStage() throws IOException {
        Life whole =
                Life.of(PlanText.parse("servers 3\nround\ndisk-damaged on=2 for=3000ms variant=4"));
        List<Crash> crashes =
                Crash.allOf(whole.writes()).stream()
                        .filter(crash ->
                                crash.kind() == Crash.Kind.KILL
                                        && whole.writes().get(crash.write()).endsWith("/member"))
                        .toList();
        assertTrue(crashes.size() >= RepairRecord.Stage.values().length, whole.writes()::toString);

        for (Crash crash : crashes) {
            Life life = Life.of(whole.plan(), crash);
            if (life.failed()) {
                fail(life.save());
            }
        }
    }

    @Test
    void missingDiskMayReturnAtAnyStageOfTheRepair() throws IOException {
        List<String> trace = withMissingDisk(15_000).trace();
        long began = times(trace, "step disk-missing runs").getFirst();
        List<Long> stages = times(trace, "changes the members to|set the store data aside");
        assertTrue(stages.size() >= 4, trace::toString);

        for (long stage : stages) {
            for (long delay : List.of(1L, 20L)) {
                Life life = withMissingDisk(stage + delay - began);
                if (life.failed()) {
                    fail(life.save());
                }
            }
        }
    }

    /** A fault lasts half of its planned length. */
    private static Life withMissingDisk(long millis) {
        return Life.of(
                PlanText.parse(
                        "servers 3\nround\ndisk-missing on=2 for=%dms variant=0"
                                .formatted(2 * millis)));
    }

    private static List<Long> times(List<String> trace, String event) {
        return trace.stream()
                .filter(Pattern.compile(event).asPredicate())
                .map(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
                .toList();
    }

    @Test
    void serverWithoutDataFindsPeersThatHaveMoved() throws IOException {
        Life life =
                Life.of(
                        PlanText.parse(
"""
servers 3
round
new-address on=2
round
new-address on=3
round
disk-damaged on=1 for=3000ms variant=0
"""));
        if (life.failed()) {
            fail(life.save());
        }
    }
}
