package io.trireme.machine.host.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.AdminClient;
import io.trireme.machine.host.Host;
import io.trireme.machine.install.Service;
import io.trireme.node.linux.Commands;
import io.trireme.operations.Attempt;
import io.trireme.operations.Task;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.TaskSource;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.MachineFacts.Layout;
import io.trireme.operations.upgrade.PackageFormat;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.TestPackages;
import io.trireme.operations.upgrade.UpgradeTasks;
import io.trireme.operations.upgrade.Upgrades;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** A server's machine with a tarball, the real launcher, and a cluster that is a fake. */
@Tag("linux")
final class UpgradeExtensionTest {
    @TempDir private Path root;
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> running = new ArrayList<>(List.of("one", "one"));
    private Map<String, String> arguments;
    private UpgradeExtension extension;
    private volatile boolean commits = true;
    private volatile boolean restartHangs;
    private boolean active = true;
    private String reported = "";

    @BeforeEach
    void installOneAndDownloadTwo() throws Exception {
        Files.createSymbolicLink(
                root.resolve("opt/trireme"),
                TestPackages.tree(root.resolve("opt/trireme-one"), "one"));
        Files.createDirectories(unit().getParent());
        Files.writeString(unit(), "# mark\nserver of one\n");
        Path file =
                Files.move(
                        new TestPackages(root).create(PackageFormat.TARBALL, "two"),
                        root.resolve("package.tar.gz"));
        arguments =
                Map.of(
                        UpgradeTasks.SHA256,
                        PackageInfo.sha256(file),
                        UpgradeTasks.BYTES,
                        Long.toString(Files.size(file)),
                        UpgradeTasks.FORMAT,
                        "TARBALL",
                        UpgradeTasks.ROLLBACK_SECONDS,
                        "30");
        startRunner();
    }

    private void startRunner() {
        extension =
                new UpgradeExtension(
                        new FakeHost(),
                        () ->
                                new SystemInstallation(
                                        root,
                                        Layout.of(root, root.resolve("opt/trireme")),
                                        new Commands()),
                        new Watchdog(this::probe, nanos::get));
    }

    private boolean probe(Trial trial) throws IOException {
        if (!commits) {
            nanos.addAndGet(restartHangs ? Duration.ofMinutes(2).toNanos() : 0);
            throw new IOException("no leader");
        }
        reported = trial.wentBack();
        return active;
    }

    private Path unit() {
        return root.resolve("etc/systemd/system/trireme-server.service");
    }

    /** Runs each action twice, since any may be repeated. */
    private void run(String... actions) throws Exception {
        for (String action : actions) {
            var claim =
                    new TaskSource.Claim(
                            "id", 1, 1, Task.of(Task.Place.HOST, "a", action, arguments));
            for (int i = 0; i < 2; i++) {
                extension.actions().get(action).run(new Attempt(claim, new FakeCluster()));
            }
        }
    }

    private boolean superviseAfter(int seconds) throws Exception {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return extension.supervise();
    }

    private String launch(String command) throws InterruptedException {
        return new Commands().run(root + "/opt/trireme/trireme", command).strip();
    }

    private List<String> trees() throws IOException {
        try (var files = Files.list(root.resolve("opt"))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void eachServiceIsTriedAloneAndTheInstallationChangesLast() throws Exception {
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER);
        assertEquals(
                List.of("two", "one", "one"),
                List.of(launch("server"), launch("agent"), launch("status")));
        assertEquals("# mark\nserver of two\n", Files.readString(unit()));
        assertTrue(Upgrades.isServerOnTrial(root.resolve("opt/trireme")));

        run(UpgradeTasks.AGENT, UpgradeTasks.CONFIRM, UpgradeTasks.INSTALL);

        assertEquals(List.of("two", "two"), running);
        assertEquals("two", launch("status"));
        assertFalse(Upgrades.isServerOnTrial(root.resolve("opt/trireme")));
        assertEquals("one\n", new Commands().run(root + "/opt/trireme-one/trireme", "server"));
        assertFalse(Files.exists(root.resolve("package.tar.gz")));
    }

    @Test
    void undoRestoresTheUnitAndLeavesNothing() throws Exception {
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER, UpgradeTasks.AGENT);

        run(UpgradeTasks.REVERT_AGENT, UpgradeTasks.REVERT_SERVER, UpgradeTasks.DISCARD);

        assertEquals(List.of("one", "one"), running);
        assertEquals("# mark\nserver of one\n", Files.readString(unit()));
        assertEquals(List.of("trireme", "trireme-one"), trees());
        assertFalse(superviseAfter(0));
    }

    private void startCopy() throws Exception {
        arguments = new TreeMap<>(arguments);
        arguments.put(UpgradeTasks.BACKGROUND, "true");
        run(UpgradeTasks.PREPARE);
        arguments.remove(UpgradeTasks.BACKGROUND);
    }

    @Test
    void copyGoesOnBetweenTasks() throws Exception {
        startCopy();

        await().atMost(Duration.ofMinutes(1))
                .until(() -> trees().stream().anyMatch(name -> name.startsWith("trireme-build.")));
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER);
        assertEquals("two", launch("server"));
    }

    @Test
    void failureInTheBackgroundFailsTheTaskThatWaits() throws Exception {
        Files.delete(root.resolve("package.tar.gz"));
        startCopy();

        assertEquals(
                "no server",
                assertThrows(IOException.class, () -> run(UpgradeTasks.PREPARE)).getMessage());
    }

    @Test
    void undoStopsTheCopy() throws Exception {
        startCopy();

        run(UpgradeTasks.DISCARD);

        assertEquals(List.of("trireme", "trireme-one"), trees());
    }

    @Test
    void editedUnitIsLeftAlone() throws Exception {
        Files.writeString(unit(), "my own\n");

        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER);

        assertEquals("my own\n", Files.readString(unit()));
    }

    @Test
    void serverThatCannotCommitGoesBackAndCannotBeConfirmed() throws Exception {
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER, UpgradeTasks.AGENT);
        commits = false;

        // The time in which nothing was probed does not count.
        assertTrue(superviseAfter(1000));
        assertTrue(superviseAfter(29));
        assertEquals(List.of("two", "two"), running);
        assertTrue(superviseAfter(1));
        assertEquals(List.of("one", "one"), running);

        commits = true;
        assertTrue(superviseAfter(5));
        assertTrue(reported.contains("committed no write for 30 s (no leader)"), reported);
        assertThrows(TaskFailedException.class, () -> run(UpgradeTasks.CONFIRM));
    }

    @Test
    void serverGoesBackWhileItsRestartWaitsForAQuorum() throws Exception {
        run(UpgradeTasks.PREPARE);
        commits = false;
        restartHangs = true;

        assertThrows(TaskFailedException.class, () -> run(UpgradeTasks.SERVER));

        assertEquals(List.of("one", "one"), running);
    }

    @Test
    void storedTrialIsWatchedAfterAReboot() throws Exception {
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER);
        Files.writeString(
                root.resolve("upgrade.json"),
                """
                {"operation":"id","sha256":"%s","format":"TARBALL","rollbackSeconds":30,
                "switched":["SERVER"],"armed":true,"wentBack":""}\
                """
                        .formatted(arguments.get(UpgradeTasks.SHA256)));
        commits = false;
        startRunner();

        assertTrue(superviseAfter(0));
        assertTrue(superviseAfter(119));
        assertEquals("two", launch("server"));
        assertTrue(superviseAfter(1));
        assertEquals("one", launch("server"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverStaysOnceItIsConfirmedOrTheOperationIsAbandoned(boolean confirmed) throws Exception {
        run(UpgradeTasks.PREPARE, UpgradeTasks.SERVER);
        if (confirmed) {
            run(UpgradeTasks.CONFIRM);
        } else {
            active = false;
            assertFalse(superviseAfter(5));
        }
        commits = false;

        assertFalse(superviseAfter(1000));
        assertEquals("two", launch("server"));
    }

    @Test
    void machineThatOptedOutUnpacksNothing() throws Exception {
        Files.createDirectories(root.resolve("etc/trireme"));
        Files.createFile(root.resolve(MachineFacts.OPT_OUT));

        assertThrows(TaskFailedException.class, () -> run(UpgradeTasks.PREPARE));

        assertEquals(List.of("trireme", "trireme-one"), trees());
    }

    @Test
    void copyWithAnotherDigestIsNotUnpacked() throws Exception {
        byte[] content = Files.readAllBytes(root.resolve("package.tar.gz"));
        // The time in gzip's header, which no checksum of gzip covers.
        content[4] ^= 1;
        Files.write(root.resolve("package.tar.gz"), content);

        assertEquals(
                "no server",
                assertThrows(IOException.class, () -> run(UpgradeTasks.PREPARE)).getMessage());

        assertEquals(List.of("trireme", "trireme-one"), trees());
    }

    private final class FakeCluster implements TaskSource {
        @Override
        public Optional<Claim> claim(Task.Place place, String machine) {
            return Optional.empty();
        }

        @Override
        public boolean report(Report report) throws IOException {
            if (!commits) {
                throw new IOException("no leader");
            }
            return true;
        }
    }

    private final class FakeHost implements Host {
        @Override
        public String name() {
            return "a";
        }

        @Override
        public Optional<Path> serverConfig() {
            return Optional.of(root.resolve("server.yaml"));
        }

        @Override
        public boolean hasAgent() {
            return true;
        }

        @Override
        public Optional<Path> localCluster() {
            return Optional.empty();
        }

        @Override
        public Path stateDirectory() {
            return root;
        }

        @Override
        public AdminClient.Connector connector() {
            return () -> {
                throw new IOException("no server");
            };
        }

        @Override
        public void restartServer(Attempt attempt) throws InterruptedException {
            restart(Service.SERVER);
            new CountDownLatch(restartHangs ? 1 : 0).await();
        }

        @Override
        public void restartAgent(Attempt attempt) throws InterruptedException {
            restart(Service.AGENT);
        }

        @Override
        public void restartWithoutCluster() throws InterruptedException {
            restart(Service.SERVER);
            restart(Service.AGENT);
        }

        private void restart(Service service) throws InterruptedException {
            running.set(service == Service.SERVER ? 0 : 1, launch(service.command()));
        }
    }
}
