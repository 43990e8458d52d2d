package io.trireme.operations.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Task;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

final class RotationPlansTest {
    private final Plan rotation = RotationPlans.rotate(OperationSimulation.cluster(), true);
    private final Plan finish = RotationPlans.finish(OperationSimulation.cluster(), "keys");

    @Test
    void rotationEndsFinishedOrUndoneThroughKills() throws Exception {
        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(rotation).keySet());
    }

    @Test
    void finishEndsFinishedOrUndoneThroughKills() throws Exception {
        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(finish).keySet());
    }

    @Test
    void recoveryKeyRotationEndsFinishedOrUndoneThroughKills() throws Exception {
        Plan plan = RotationPlans.replaceRecoveryKey(OperationSimulation.cluster(), true);

        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(plan).keySet());
    }

    @Test
    void newKeysAreArchivedOnceAllServersHaveThemAndBeforeAnySigns() {
        var actions = rotation.steps().stream().map(step -> step.task().action()).toList();
        int archive = actions.indexOf(RotationPlans.ARCHIVE);

        assertTrue(actions.lastIndexOf(RotationPlans.TRUST_BOTH) < archive);
        assertTrue(archive < actions.indexOf(RotationPlans.SIGN_NEW));
    }

    @Test
    void finishAsksToRestartCniPlugins() {
        assertTrue(finish.notes().stream().anyMatch(note -> note.contains("DaemonSets of CNI")));
    }

    @Test
    void rotationStopsNoServerAndCanAlwaysBeUndone() {
        assertTrue(
                rotation.steps().stream()
                        .noneMatch(step -> step.irreversible() || step.task().stopsServer()));
    }

    @Test
    void firstStepNamesTheManualWayForAServerWithoutARunner() {
        for (Plan plan : List.of(rotation, finish)) {
            assertEquals(
                    ServerSteps.MANUAL_WAY,
                    plan.steps().getFirst().task().arguments().get(Task.MANUAL_WAY));
        }
    }

    @Test
    void undoMovesTheNodesBackBeforeTheNewCaIsDistrusted() {
        assertEquals(
                List.of(
                        RotationPlans.SIGN_OLD,
                        RotationPlans.AWAIT_NODES,
                        RotationPlans.TRUST_OLD,
                        RotationPlans.PUBLISH,
                        RotationPlans.KUBECONFIG),
                rotation.steps().reversed().stream()
                        .flatMap(step -> step.undo().stream())
                        .map(Task::action)
                        .distinct()
                        .toList());
    }
}
