package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * {@code upgrade apply} on three machines with systemd, from the .deb that {@code -Dinstall.deb}
 * names to variants of it, under writes and with a pod that must not restart.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class SystemdUpgradeIT {
    private static final String FIRST = "machine-1";
    private static final String SECOND = "machine-2";
    private static final Duration LIMIT = Duration.ofMinutes(15);

    /**
     * The builds that dpkg reports, that run and that are on the disk. dpkg must find no change.
     */
    private static final String BUILDS =
            """
            dpkg -s trireme | grep -E '^(Status|Version):'
            dpkg --verify trireme | grep -v ' /usr/share/\\(doc\\|man\\)' || true
            for unit in trireme-server trireme-agent; do
              java=$(readlink /proc/$(systemctl show -P MainPID $unit)/exe)
              grep ^id= ${java%/runtime/*}/lib/build.properties
              systemctl show -P FragmentPath $unit
            done
            ls /opt/trireme/builds /var/lib/trireme-operation | grep -E '^(current|server|agent|package)'
            grep -hE '^id=.*(dead|mute)' /opt/trireme/builds/*/lib/build.properties || true\
            """;

    @TempDir private static Path directory;
    private static SystemdMachines machines;
    private static DebVariants variants;
    private static RunningCommand writer;

    private record Write(String name, long millis) {}

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void runAPodAndAWriter() throws Exception {
        machines = SystemdMachines.open();
        variants = new DebVariants(SystemdInstallIT.install(machines), directory);
        SystemdInstallIT.initAndJoin(machines);
        Files.writeString(machines.file(FIRST, "/root/db.yaml"), SystemdInstallIT.APPLICATION);
        succeed(FIRST, "kubectl apply -f /root/db.yaml");
        assertStarts(1);
        var command =
                new ArrayList<>(
                        List.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SteadyWriter.class.getName(),
                                directory.resolve("writes").toString(),
                                machines.file(FIRST, "/etc/trireme/pki").toString()));
        NAMES.forEach(name -> command.add("https://" + SystemdMachines.address(name) + ":6443"));
        writer = machines.onLan().start(command.toArray(String[]::new));
        await().until(() -> Files.exists(directory.resolve("writes")) && !writes().isEmpty());
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines;
                    var _ = writer) {
                running.copyJournals(Path.of("target", "systemd-logs", "upgrade"));
            }
        }
    }

    @Test
    @Order(1)
    void oneCommandUpgradesAllMachines() throws Exception {
        succeed(FIRST, "apt-mark hold trireme");
        List<String> expected =
                onEach(BUILDS).stream()
                        .map(one -> one.replaceAll("(?m)^(Version:|id=).*", "$0.next"))
                        .toList();

        assertEnds(0, ": finished", applyUnderWrites(variants.next()));

        assertEquals(expected, onEach(BUILDS));
        assertEquals(List.of("trireme", "", ""), onEach("apt-mark showhold"));
        onEach("grep -qz ^VARIANT=next /proc/$(systemctl show -P MainPID trireme-server)/environ");
        assertFalse(succeed(FIRST, "ls /var/lib/trireme/backups/*.backup").isEmpty());
        await().untilAsserted(() ->
                assertEnds(0, "Nothing to do", apply(directory.resolve("next.deb"), "--yes")));
    }

    @Test
    @Order(2)
    void buildThatCannotCommitAsTheLeaderIsRolledBack() throws Exception {
        List<String> before = onEach(BUILDS);

        assertEnds(
                1,
                "] make machine-1 the Raft leader.*undone; the cause",
                applyUnderWrites(variants.notCommitting()));

        assertEquals(before, onEach(BUILDS));
    }

    @Test
    @Order(3)
    void buildThatDoesNotStartIsRolledBack() throws Exception {
        List<String> before = onEach(BUILDS);

        assertEnds(1, "undone; the cause.*no-such-key", applyUnderWrites(variants.notStarting()));

        assertEquals(before, onEach(BUILDS));
    }

    @Test
    @Order(4)
    void rejectedPackagesAndADryRunChangeNothing() throws Exception {
        String state =
                BUILDS
                        + "\nsystemctl show -P MainPID trireme-server trireme-agent; ls -R /var/lib/trireme/packages || true";
        List<String> before = onEach(state);

        assertEnds(78, "is cut off or altered", apply(variants.cutOff(), "--yes"));
        assertEnds(
                78,
                "with a .deb for riscv64: machine-1 needs a .deb for",
                apply(variants.forAnotherArchitecture(), "--yes"));
        assertEnds(0, "install the package on machine-3", apply(variants.deb(), "--dry-run"));
        succeed(SECOND, "touch /etc/trireme/no-remote-upgrade");
        assertEnds(78, "machine-2 has opted out", apply(variants.deb(), "--yes"));

        assertEquals(before, onEach(state));
    }

    /**
     * Prints how long it took and the longest pause of the writes, and requires that none is lost.
     */
    private static Result applyUnderWrites(Path deb) throws Exception {
        long start = System.currentTimeMillis();
        Result result = apply(deb, "--yes");
        long end = System.currentTimeMillis();
        System.out.println(result.describe());
        await().until(() -> writes().getLast().millis() > end);
        List<Write> writes = writes();
        long pause = 0;
        for (int i = 1; i < writes.size(); i++) {
            if (writes.get(i).millis() > start) {
                pause = Math.max(pause, writes.get(i).millis() - writes.get(i - 1).millis());
            }
        }
        System.out.printf(
                "%s: %d s, longest write pause %d ms%n",
                deb.getFileName(), (end - start) / 1000, pause);
        await().untilAsserted(() -> succeed(FIRST, "trireme status --timeout=60s"));
        var stored = Set.copyOf(succeed(FIRST, "kubectl get configmaps -o name").lines().toList());
        assertEquals(
                List.of(),
                writes.stream()
                        .filter(one -> !stored.contains("configmap/" + one.name()))
                        .toList());
        assertStarts(1);
        return result;
    }

    /** Runs on a machine other than the first to be upgraded. */
    private static Result apply(Path deb, String options) throws Exception {
        Files.copy(
                deb, machines.file(SECOND, "/root/new.deb"), StandardCopyOption.REPLACE_EXISTING);
        try (var command =
                machines.start(SECOND, "trireme upgrade apply /root/new.deb " + options)) {
            return command.await(LIMIT);
        }
    }

    private static void assertEnds(int exit, String pattern, Result result) {
        assertEquals(exit, result.exit(), result::describe);
        assertTrue(
                (result.err() + result.out()).matches("(?s).*(" + pattern + ").*"),
                result::describe);
    }

    /** The last line may be incomplete. */
    private static List<Write> writes() throws IOException {
        String text = Files.readString(directory.resolve("writes"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", 2))
                .map(words -> new Write(words[0], Long.parseLong(words[1])))
                .toList();
    }

    private static void assertStarts(int count) {
        await().untilAsserted(() ->
                assertEquals(
                        "started\n".repeat(count).strip(),
                        succeed(FIRST, "timeout 5 busybox wget -qO- http://10.96.7.7/starts")));
    }

    private static List<String> onEach(String commandLine) throws Exception {
        var outputs = new ArrayList<String>();
        for (String machine : NAMES) {
            outputs.add(succeed(machine, commandLine));
        }
        return outputs;
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
