package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Step;
import io.trireme.operations.upgrade.MachineFacts.Layout;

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
                    List.of(),
                    30,
                    true);

    private static final List<Machine> MACHINES = OperationSimulation.MACHINES;

    private Upgrade upgrade = UPGRADE;
    private final Map<String, MachineFacts> facts = new TreeMap<>();

    UpgradePlanTest() {
        MACHINES.forEach(one ->
                facts.put(one.name(), new MachineFacts(Layout.DEB, "amd64", "old", false, 700)));
    }

    Plan plan(int clusterVersion) {
        return new UpgradePlan(upgrade, facts).ofCluster(MACHINES, clusterVersion);
    }

    Plan planOfWorker() {
        return new UpgradePlan(upgrade, facts).ofWorker(MACHINES.getLast());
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
                install! install! install! install! raise-version!\
                """,
                plan(3).steps().stream()
                        .map(step ->
                                step.task().action().replace("upgrade-", "")
                                        + (step.task()
                                                        .arguments()
                                                        .containsKey(UpgradeTasks.BACKGROUND)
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
                        "With an agent of another kind, to be upgraded by hand: worker-2."),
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

        assertRejected("with a .deb for amd64: server-2 needs a .deb for arm64", 3);
        assertRejected("server-3 needs a tarball for amd64", 3);
        assertRejected("worker-1 has less than the 700 MiB", 3);
        assertRejected("worker-2 runs neither", 3);
    }

    @Test
    void releaseMustSupportTheClusterVersion() {
        assertRejected("supports cluster versions up to 4, and the cluster has version 5", 5);
        assertRejected("needs cluster version 3 or later", 2);
    }

    @Test
    void releaseBeforeTheOldestPeerIsRejected() {
        var old =
                new PackageInfo(PackageFormat.DEB, "old", 1, new Build("0.3.0", "", "amd64", 1, 3));
        upgrade = Upgrade.of(List.of(old), 30, true);

        assertRejected("the oldest release that can is 0.4.0", 3);
    }

    private static PackageInfo arm64(PackageFormat format, String id) {
        return new PackageInfo(
                format, "arm64-" + format, 10 << 20, new Build("0.4.0", id, "arm64", 3, 4));
    }

    private void addPackages(PackageInfo... others) {
        upgrade = Upgrade.of(Lists.asList(UPGRADE.target(), others), 30, true);
    }

    private static Map<String, String> downloads(Plan plan) {
        var digests = new TreeMap<String, String>();
        plan.steps().stream()
                .map(Step::task)
                .filter(task -> task.action().equals(UpgradeTasks.PREPARE))
                .forEach(task ->
                        digests.put(task.machine(), task.arguments().get(UpgradeTasks.SHA256)));
        return digests;
    }

    @Test
    void eachMachineGetsItsOwnPackageAlsoWhenItCatchesUp() {
        addPackages(arm64(PackageFormat.DEB, "1.new"), arm64(PackageFormat.RPM, "2.new"));
        facts.put("server-1", new MachineFacts(Layout.DEB, "amd64", "old", false, 720));
        facts.put("server-2", new MachineFacts(Layout.DEB, "arm64", "old", false, 180));
        facts.put("server-3", new MachineFacts(Layout.DEB, "arm64", "1.new", false, 0));
        facts.put("worker-2", new MachineFacts(Layout.RPM, "arm64", "old", false, 70));

        assertEquals(
                Map.of(
                        "server-1",
                        "a".repeat(64),
                        "server-2",
                        "arm64-DEB",
                        "worker-1",
                        "a".repeat(64),
                        "worker-2",
                        "arm64-RPM"),
                downloads(plan(3)));
        upgrade = Upgrade.find(plan(3)).orElseThrow();
        assertEquals(Map.of("worker-2", "arm64-RPM"), downloads(planOfWorker()));
    }

    @Test
    void severalPackagesMustCoverEveryMachineAndFitOnTheServers() {
        addPackages(arm64(PackageFormat.RPM, "1.new"));
        facts.put("worker-2", new MachineFacts(Layout.DEB, "arm64", "old", false, 700));

        assertRejected("worker-2 needs a .deb for arm64", 3);
        assertRejected("server-1 has less than the 710 MiB", 3);
    }

    @Test
    void packagesOfTwoCommitsOrOfOneKindAreRejected() {
        assertEquals(
                "the packages must be built from one commit, but a .deb for amd64 has 0.4.0 (new), and a .deb for arm64 has 0.4.0 (1.other)",
                assertThrows(
                                ConfigException.class,
                                () -> addPackages(arm64(PackageFormat.DEB, "1.other")))
                        .getMessage());
        assertEquals(
                "more than one package is a .deb for amd64",
                assertThrows(ConfigException.class, () -> addPackages(UPGRADE.target()))
                        .getMessage());
    }

    @Test
    void requestWithOnePackageKeepsItsReleasedForm() {
        String released =
                """
                {"target":{"format":"DEB","sha256":"%s","bytes":104857600,"build":{"release":"0.4.0",\
                "id":"new","architecture":"amd64","oldestVersion":3,"newestVersion":4}},\
                "rollbackSeconds":30,"check":true}\
                """
                        .formatted("a".repeat(64));

        assertEquals(released, UPGRADE.toJson());
        assertEquals(UPGRADE, Upgrade.parse(Map.of("key", released), "key", Upgrade.class));
    }
}
