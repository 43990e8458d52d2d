package io.trireme.chaos.levels;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Role;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LeaderLossTest {
    private final LeaderLoss scenario = new LeaderLoss(Role.CONTROLLERS, Loss.PROCESS);

    @Test
    void successorNeedsAHigherToken() {
        assertEquals(List.of(), scenario.takeover("a", "b", 4, 9).findings());
        assertEquals(
                List.of("the fencing token did not grow"),
                scenario.takeover("a", "b", 4, 4).findings());
    }

    @Test
    void victimThatLeadsAgainProvesNoTakeover() {
        var failure = assertThrows(NotRunException.class, () -> scenario.takeover("a", "a", 4, 9));

        assertEquals(
                "no takeover was seen: a came back and leads the controller manager again",
                failure.getMessage());
    }
}
