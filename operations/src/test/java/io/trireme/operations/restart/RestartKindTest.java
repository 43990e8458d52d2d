package io.trireme.operations.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.FixedCluster;
import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Step;
import io.trireme.operations.restart.RestartKind.Scope;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Set;

final class RestartKindTest {
    private static RestartKind kind(boolean local) {
        return new RestartKind(
                local,
                () -> {
                    throw new AssertionError("a plan that may lose any pod needs no API");
                });
    }

    private static Plan plan(Scope scope, boolean reboot, String... names)
            throws InterruptedException {
        return kind(false)
                .plan(
                        RestartKind.parameters(
                                scope,
                                reboot,
                                List.of(names),
                                reboot ? Set.of(DrainLoss.values()) : Set.of()),
                        OperationSimulation.cluster());
    }

    private static List<String> lines(Plan plan) {
        return plan.steps().stream().map(Step::description).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyRunEndsFinishedOrUndoneThroughKills(boolean reboot) throws Exception {
        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE),
                OperationSimulation.check(plan(Scope.ALL, reboot)).keySet());
    }

    @Test
    void serversRestartBeforeAgents() throws Exception {
        assertEquals(
                List.of(
                        "restart the server of server-2",
                        "restart the agent of server-2",
                        "restart the agent of worker-1"),
                lines(plan(Scope.ALL, false, "worker-1", "server-2", "worker-1")));
        assertEquals(3, plan(Scope.SERVERS, false).steps().size());
        assertEquals(5, plan(Scope.AGENTS, false).steps().size());
    }

    @Test
    void rebootOfAServersMachineNeedsTheOthersQuorumAndIsNeverSkipped() throws Exception {
        Plan plan = plan(Scope.ALL, true, "server-1");

        assertEquals(
                List.of(
                        "check that server-1 can reboot",
                        "cordon and drain server-1",
                        "reboot server-1",
                        "uncordon server-1"),
                lines(plan));
        assertTrue(plan.steps().get(2).task().stopsServer());
        assertTrue(plan.steps().stream().noneMatch(Step::skippable));
    }

    @Test
    void rebootOfAgentsLeavesServersAloneAndSkipsWorkersThatAreOff() throws Exception {
        Plan plan = plan(Scope.AGENTS, true);

        assertEquals("reboot of 2 machines", plan.summary());
        assertTrue(plan.steps().stream().allMatch(Step::skippable));
    }

    @Test
    void namesThatDoNotFitAreRejected() {
        assertRejected("no server or real node is named \"x\"", () -> plan(Scope.ALL, false, "x"));
        assertRejected("leave out --only servers", () -> plan(Scope.SERVERS, false, "worker-1"));
        assertRejected("leave out --only agents", () -> plan(Scope.AGENTS, true, "server-1"));
    }

    @Test
    void localClusterWithoutRealNodesCannotReboot() {
        var cluster = new FixedCluster(List.of(new Machine("server-1", true, false, true)));
        var parameters = RestartKind.parameters(Scope.ALL, true, List.of(), Set.of());

        assertRejected("no machine to reboot", () -> kind(true).plan(parameters, cluster));
    }

    private static void assertRejected(String text, Executable call) {
        String message = assertThrows(RejectedException.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }
}
