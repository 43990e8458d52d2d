package io.trireme.chaos.life.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PlanTextTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void everyPlannedLifeCanBeReplayed(int servers) {
        Plan plan = Planner.plan(-7, servers, StepTypes.ALL, new PairMatrix(), 100);
        assertEquals(plan, PlanText.parse(plan.toString()));
    }

    @Test
    void editedPlanIsRead() {
        assertEquals(
                "seed 0\nservers 3\nround\n  kill on=2 at=0ms for=4000ms variant=0\n",
                PlanText.parse("# mine\r\n\r\nround\r\n\tkill  for=4s on=2 # the leader")
                        .toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    seed 1 | the plan has no round
                                    round;restart;round | round 2 has no step
                    seed x | line 1: seed needs one whole number
                    servers 2 | line 1: a life has 1, 3 or 5 servers
                    restart | line 1: a line with 'round' must come before restart
                    round;reboot | line 2: there is no step 'reboot'
                    round;kill | line 2: kill needs servers
                    round;kill on=4 | line 2: the last server is number 3
                    round;restart at=-1s | line 2: 'at=-1s' is not like
                    round;restart;rotate-ca | line 3: rotate-ca cannot overlap restart
                    servers 1;round;leave on=1 | line 3: leave needs 3 servers
                    """)
    void mistakeIsNamedWithItsLine(String lines, String expected) {
        String message =
                assertThrows(
                                IllegalArgumentException.class,
                                () -> PlanText.parse(lines.replace(';', '\n')))
                        .getMessage();
        assertTrue(message.startsWith(expected), message);
    }
}
