package io.trireme.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.operations.ClusterState.Machine;
import io.trireme.deploy.operations.OperationSimulation;
import io.trireme.deploy.operations.Plan;
import io.trireme.deploy.operations.Progress.Phase;
import io.trireme.deploy.upgrade.MachineFacts.Layout;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

final class UpgradePlanTest {
    static final Upgrade UPGRADE =
            new Upgrade(
                    new PackageInfo(
                            PackageFormat.DEB,
                            "a".repeat(64),
                            100 << 20,
                            new Build("0.4.0", "new", "amd64", 3, 4)),
                    30,
                    true);

    private static final List<Machine> MACHINES = OperationSimulation.MACHINES;

    private final Map<String, MachineFacts> facts = new TreeMap<>();

    UpgradePlanTest() {
        MACHINES.forEach(
                one ->
                        facts.put(
                                one.name(),
                                new MachineFacts(Layout.DEB, "amd64", "old", false, 700)));
    }

    Plan plan(int clusterVersion) {
        return new UpgradePlan(UPGRADE, facts).ofCluster(MACHINES, clusterVersion);
    }

    Plan planOfWorker() {
        return new UpgradePlan(UPGRADE, facts).ofWorker(MACHINES.getLast());
    }

    private void assertRejected(String message, int clusterVersion) {
        var failure = assertThrows(RejectedException.class, () -> plan(clusterVersion));
        assertTrue(failure.getMessage().contains(message), failure::getMessage);
    }

    @Test
    void everyPlanEndsFinishedOrUndoneWhateverIsKilled() throws Exception {
        // Their steps would repeat those of the machine before them.
        facts.remove("worker-1");
        facts.put("server-3", new MachineFacts(Layout.DEB, "amd64", "new", false, 700));
        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(plan(3)).keySet());
        assertTrue(OperationSimulation.check(planOfWorker()).containsKey(Phase.FINISHED));
        assertTrue(
                OperationSimulation.check(UpgradePlan.ofRollback(MACHINES.getLast()))
                        .containsKey(Phase.FINISHED));
    }

    @Test
    void nothingIsIrreversibleUntilEveryServerIsConfirmed() {
        facts.remove("worker-2");

        assertEquals(
                """
                backup prepare& prepare& prepare& prepare& prepare prepare prepare prepare \
                server lead check server check server check \
                agent check agent check agent check agent check confirm confirm confirm \
                install! install! install! install! raise-version!""",
                plan(3).steps().stream()
                        .map(
                                step ->
                                        step.task().action().replace("upgrade-", "")
                                                + (step.task()
                                                                .arguments()
                                                                .containsKey(
                                                                        UpgradeTasks.BACKGROUND)
                                                        ? "&"
                                                        : "")
                                                + (step.irreversible() ? "!" : ""))
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void workersThatAreLeftOutAreNamed() {
        facts.put("worker-1", new MachineFacts(Layout.RPM, "arm64", "old", true, 0));
        facts.remove("worker-2");

        Plan plan = plan(3);

        assertTrue(
                plan.steps().stream()
                        .noneMatch(step -> step.task().machine().startsWith("worker")));
        assertEquals(
                List.of(
                        "The package's SHA-256 is " + "a".repeat(64) + ".",
                        "Opted out, to be upgraded by hand: worker-1.",
                        "With an agent before 0.3.0 or of another kind, to be upgraded by hand: worker-2."),
                plan.notes());
    }

    @Test
    void serverThatOptedOutMustHaveBeenUpgradedByHand() {
        facts.put("server-1", new MachineFacts(Layout.DEB, "amd64", "old", true, 700));
        assertRejected("server-1 has opted out", 3);

        facts.put("server-1", new MachineFacts(Layout.DEB, "amd64", "new", true, 700));
        assertTrue(plan(3).notes().contains("Already upgraded: server-1."));
    }

    @Test
    void upgradedClusterOnlyLacksItsVersion() {
        facts.replaceAll((_, _) -> new MachineFacts(Layout.DEB, "amd64", "new", false, 0));

        assertEquals(2, plan(3).steps().size());
        assertEquals(List.of(), plan(4).steps());
    }

    @Test
    void packageMustFitEveryMachine() {
        facts.put("server-2", new MachineFacts(Layout.DEB, "arm64", "old", false, 700));
        facts.put("server-3", new MachineFacts(Layout.TARBALL, "amd64", "old", false, 700));
        facts.put("worker-1", new MachineFacts(Layout.DEB, "amd64", "old", false, 699));
        facts.put("worker-2", new MachineFacts(Layout.OTHER, "amd64", "", false, 700));

        assertRejected("server-2 is arm64, and the package is for amd64", 3);
        assertRejected("server-3 was installed from a tarball, and the package is a .deb", 3);
        assertRejected("worker-1 has less than the 700 MiB", 3);
        assertRejected("worker-2 runs neither", 3);
    }

    @Test
    void releaseMustSupportTheClusterVersion() {
        assertRejected("supports cluster versions up to 4, and the cluster has version 5", 5);
        assertRejected("needs cluster version 3 or later", 2);
    }
}
