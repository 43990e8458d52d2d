package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.machine.cluster.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The cases in which {@code trireme chaos} ends before it contacts a cluster. */
final class ChaosCommandTest {
    @TempDir private Path directory;

    private final CommandRun trireme = new CommandRun();

    @Test
    void listNamesEachScenarioWithItsLevel() {
        assertEquals(0, trireme.run("chaos", "list"));

        String list = trireme.out.toString();
        assertTrue(
                list.lines().anyMatch(line -> line.matches("store-silence +2 +Silences.*")), list);
    }

    @Test
    void listHasEveryFormat() {
        assertEquals(0, trireme.run("chaos", "list", "-o", "json"));
        assertEquals("restart", trireme.json().at("/scenarios/0/name").asString());
        assertEquals(0, trireme.json().at("/scenarios/0/level").intValue());
        assertEquals(0, trireme.run("chaos", "list", "-o", "text"));
        assertEquals(0, trireme.run("chaos", "list", "-o", "table"));
    }

    @Test
    void wrongUseExitsWith2() {
        trireme.assertSaid(2, "no scenario \"reboot\", only: restart, ", "chaos", "run", "reboot");
        trireme.assertSaid(2, "cannot be combined", "chaos", "run", "--dir=a", "--target=b");
        trireme.assertSaid(2, "throw-away cluster only", "chaos", "run", "--dir=a", "--servers=1");
        trireme.assertSaid(2, "must be 1, 3 or 5", "chaos", "run", "--servers=2");
    }

    @Test
    void upgradeFromNeedsALauncherAndAThrowAwayCluster() {
        String option = "--upgrade-from=" + directory;

        trireme.assertSaid(2, "is not an executable file", "chaos", "run", option);
        trireme.assertSaid(2, "cannot be combined", "chaos", "run", option, "--dir=a");
        trireme.assertSaid(2, "scenario upgrade only", "chaos", "run", option, "restart");
    }

    @Test
    void missingClusterIsNotAFailedTest() {
        trireme.assertSaid(3, "there is no cluster in", "chaos", "run", "--dir=" + directory);
    }

    @Test
    void wrongFilesAreNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("target.yaml"), "colour: red\n");

        trireme.assertSaid(
                78, file + ": unknown field \"colour\"", "chaos", "run", "--target=" + file);
        trireme.assertSaid(78, "not a writable directory", "chaos", "run", "--report=" + file);
    }

    @Test
    void targetIsShownButNotTouchedWithoutConfirmation() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory.resolve("cluster"), 1);
        Path file =
                Files.writeString(
                        directory.resolve("target.yaml"),
                        """
                        kubeconfig: cluster/kubeconfig
                        commands:
                          kill: touch touched
                          start: BMC_PASSWORD=hunter2 touch touched
                        machines:
                        - {name: server-1, api: "https://%s"}
                        """
                                .formatted(cluster.layout().servers().getFirst().api()));

        trireme.assertSaid(2, "pass --yes", "chaos", "run", "--target=" + file);

        String plan = trireme.out.toString();
        assertTrue(plan.contains("  kill (server-1)\n      touch touched\n"), plan);
        assertTrue(plan.contains("(not run: needs the command backup for server-1"), plan);
        assertFalse(plan.contains("hunter2"), plan);

        var dry = new CommandRun();
        assertEquals(0, dry.run("chaos", "run", "--target=" + file, "-y", "--dry-run", "-ojson"));
        String steps = dry.json().get("steps").toString();
        assertTrue(steps.contains("touch touched"), steps);
        assertFalse(steps.contains("hunter2"), steps);
        assertFalse(Files.exists(directory.resolve("touched")));
    }

    @Test
    void storageNeedsAnExistingClusterAndItsScenario() {
        trireme.assertSaid(2, "needs --target or --dir", "chaos", "run", "--storage=a");
        trireme.assertSaid(
                2, "stateful-failover only", "chaos", "run", "restart", "--dir=a", "--storage=a");
    }

    @Test
    void previewOfALifeHasAgentsAndVolumesOnlyWithRealNodes() {
        assertEquals(0, trireme.run("chaos", "life", "--dry-run", "--seed=1", "--minutes=60"));
        assertFalse(trireme.out.toString().contains("pause-agent"));
        assertFalse(trireme.out.toString().contains("volume-"));
        assertEquals(
                0,
                trireme.run(
                        "chaos",
                        "life",
                        "--dry-run",
                        "--seed=1",
                        "--minutes=60",
                        "--runtime=containerd"));
        assertTrue(trireme.out.toString().contains("pause-agent"));
        assertTrue(trireme.out.toString().contains("volume-move"));
    }
}
