package io.trireme.node.kubelet.fence;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.io.Durable;
import io.trireme.node.linux.Commands;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The real script, with a directory for the cgroups and a file for the watchdog. */
@Tag("linux")
@Timeout(120)
final class EnforcerTest {
    private static final String V1_POD = "memory/kubepods/burstable/poda-b/container";

    @TempDir private Path root;
    private Path watchdog;
    private Enforcer enforcer;
    private Process parent;
    private long victim;

    /** The victim's parent never reaps it, so its pid cannot go to another process. */
    @BeforeEach
    void start() throws IOException {
        watchdog = Files.createFile(root.resolve("watchdog"));
        enforcer = newEnforcer();
        parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
        victim = Long.parseLong(parent.inputReader(UTF_8).readLine());
        // Until its exec, the shell would reap it.
        Path name = Path.of("/proc/" + parent.pid() + "/comm");
        eventually().until(() -> Files.readString(name).strip().equals("sleep"));
    }

    @AfterEach
    void stop() throws IOException {
        enforcer.supervise(Map.of());
        eventually().until(() -> enforcer.supervise(Map.of()).isEmpty() && !enforcer.isStarted());
        parent.descendants().forEach(ProcessHandle::destroyForcibly);
        parent.destroyForcibly();
    }

    @ParameterizedTest
    @ValueSource(strings = {V1_POD, "kubepods.slice/kubepods-poda_b.slice/cri-containerd-1.scope"})
    void podIsKilledAtItsDeadlineWithoutTheAgent(String cgroup) throws Exception {
        if (!cgroup.equals(V1_POD)) {
            Files.createDirectories(root.resolve("cgroup"));
            Files.createFile(root.resolve("cgroup/cgroup.controllers"));
            Files.createFile(root.resolve("cgroup/cgroup.procs"));
        }
        addVictim(cgroup);
        enforce(Duration.ofHours(1));
        assertFalse(isDead());

        long deadline = Uptime.millis() + 300;
        enforcer.supervise(Map.of("a-b", deadline));

        eventually().until(this::isDead);
        assertTrue(Uptime.millis() >= deadline);
    }

    @Test
    void enforcerLeavesTheCgroupThatSystemdKillsWithTheAgent() throws Exception {
        Files.createFile(
                Files.createDirectories(root.resolve("cgroup/systemd")).resolve("cgroup.procs"));

        enforce(Duration.ofHours(1));

        assertEquals(
                pid(),
                Files.readString(root.resolve("cgroup/systemd/trireme-fence/cgroup.procs"))
                        .strip());
    }

    @Test
    void agentKillsAnExpiredPodByItself() throws Exception {
        addVictim(V1_POD);

        assertEquals(Set.of(), enforcer.killExpired(Map.of("a-b", Long.MAX_VALUE, "other", 0L)));
        assertEquals(Set.of("a-b"), enforcer.killExpired(Map.of("a-b", 0L)));
        eventually().until(this::isDead);
    }

    @Test
    void watchdogStarvesWhileAProcessSurvivesAndStopsAfterIt() throws Exception {
        Path procs = addVictim(V1_POD);
        enforce(Duration.ofHours(1));
        eventually().until(() -> Files.readString(watchdog).endsWith(".."));

        enforce(Duration.ZERO);
        eventually().until(this::isDead);
        String fed = Files.readString(watchdog);
        awaitHeartbeats();
        assertEquals(fed, Files.readString(watchdog));

        Files.writeString(procs, "");
        eventually().until(() -> Files.readString(watchdog).equals(fed + "V"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    void nextAgentReplacesAFailedEnforcerAndKeepsItsDeadlines(String signal) throws Exception {
        Map<String, Long> deadlines = enforce(Duration.ofHours(1));
        String failed = pid();
        signal(signal);

        enforcer = newEnforcer();

        assertEquals(deadlines, enforcer.readDeadlines());
        eventually().until(() -> !enforcer.supervise(deadlines).isEmpty() && !pid().equals(failed));
    }

    @Test
    void watchdogOfAKilledEnforcerIsStoppedWhenNoPodIsLeft() throws Exception {
        enforce(Duration.ofHours(1));
        signal("KILL");

        eventually().until(() -> enforcer.supervise(Map.of()).isEmpty() && !enforcer.isStarted());

        assertTrue(Files.readString(watchdog).endsWith(".V"));
    }

    @Test
    void terminatedEnforcerKillsItsPodsFirst() throws Exception {
        addVictim(V1_POD);
        enforce(Duration.ofHours(1));

        signal("TERM");

        eventually().until(this::isDead);
        Files.writeString(root.resolve("cgroup").resolve(V1_POD).resolve("cgroup.procs"), "");
        eventually().until(() -> pid().isEmpty());
    }

    @Test
    void missingWatchdogIsReportedAndNotCreated() throws Exception {
        Files.delete(watchdog);

        enforce(Duration.ofHours(1));

        assertTrue(
                enforcer.findProblem()
                        .orElseThrow()
                        .contains("cannot open the watchdog " + watchdog));
        assertFalse(Files.exists(watchdog));
    }

    @Test
    void watchdogOfTheSettingRunsOnlyForAGuard() throws Exception {
        useWatchdogForGuardsOnly();
        enforce(Duration.ofHours(1));
        assertEquals("", Files.readString(watchdog));

        guard();
        assertTrue(Files.readString(watchdog).endsWith("."));

        enforcer.guards().publish(Set.of());
        eventually().until(() -> Files.readString(watchdog).endsWith(".V"));
    }

    @Test
    void overdueGuardStarvesTheWatchdogEvenAcrossEnforcers() throws Exception {
        useWatchdogForGuardsOnly();
        guard();
        Map<String, Long> expired = enforce(Duration.ZERO);
        awaitHeartbeats();
        String fed = Files.readString(watchdog);
        String first = pid();

        signal("KILL");
        eventually().until(() -> !enforcer.supervise(expired).isEmpty() && !pid().equals(first));
        assertFalse(Files.exists(Path.of("/proc", pid(), "fd/9")), "opening would feed it");
        assertEquals(fed, Files.readString(watchdog));

        enforcer.guards().publish(Set.of());
        eventually()
                .until(() ->
                        !enforcer.supervise(expired).isEmpty()
                                && Files.readString(watchdog).equals(fed + "V"));
    }

    @Test
    void terminatedEnforcerLeavesTheWatchdogOfAGuardRunning() throws Exception {
        useWatchdogForGuardsOnly();
        guard();
        var process = ProcessHandle.of(Long.parseLong(pid())).orElseThrow();

        signal("TERM");

        eventually().until(() -> !process.isAlive());
        assertFalse(Files.readString(watchdog).contains("V"));
    }

    @Test
    void guardIsNotArmedIfItsWatchdogCannotBeOpened() throws Exception {
        useWatchdogForGuardsOnly();
        Files.delete(watchdog);
        enforcer.guards().publish(Set.of("a-b"));

        enforce(Duration.ofHours(1));

        assertEquals(GuardFiles.Armed.NONE, enforcer.guards().readArmed());
        assertTrue(enforcer.guards().findWatchdogProblem().isPresent());
        assertEquals(Optional.empty(), enforcer.findProblem());
    }

    @Test
    void enforcerOfAnOlderReleaseIsReplacedForTheFirstGuard() throws Exception {
        useWatchdogForGuardsOnly();
        Map<String, Long> deadlines = enforce(Duration.ofHours(1));
        String older = pid();
        Durable.write(root.resolve("run/enforcer.sh"), "mapfile -t lines <deadlines");

        enforcer.guards().publish(Set.of("a-b"));

        eventually().until(() -> !enforcer.supervise(deadlines).isEmpty() && !pid().equals(older));
    }

    private void useWatchdogForGuardsOnly() {
        enforcer = new Enforcer(root.resolve("run"), root.resolve("cgroup"), Optional.empty());
        enforcer.guards().useWatchdog(new Watchdog(watchdog, Duration.ofSeconds(15)));
    }

    private void guard() throws IOException {
        enforcer.guards().publish(Set.of("a-b"));
        enforce(Duration.ofHours(1));
        eventually().until(() -> enforcer.guards().readArmed().uids().contains("a-b"));
    }

    /** The kernel generates the list for each read, so its offsets shift as processes end. */
    @Test
    void processThatEndsDuringTheKillDoesNotTurnAnotherPidIntoItsTail() throws Exception {
        Path procs = addVictim(V1_POD);
        Files.writeString(procs, "998\n100234\n");

        assertEquals(
                Set.of("998", "100234"),
                recordKills("0 a-b kubepods/burstable/poda-b\n", procs, "100234"));
    }

    @Test
    void lineThatNamesNoPodKillsNothing() throws Exception {
        Path procs = addVictim(V1_POD);
        Files.writeString(procs, "998\n");
        Files.writeString(root.resolve("cgroup/memory/kubepods/cgroup.procs"), "999\n");

        assertEquals(
                Set.of("998"),
                recordKills(
                        "\n0 a-b \n0 a-b kubepods\n0 a-b kubepods/burstable/poda-b\n", procs, ""));
    }

    /**
     * Runs one round of the script with a {@code kill} that signals nothing, and returns its pids.
     *
     * @param left the content of {@code procs} after the first kill
     */
    private Set<String> recordKills(String deadlines, Path procs, String left) throws Exception {
        Path directory = Files.createDirectories(root.resolve("recorded"));
        Files.writeString(directory.resolve("deadlines"), "\n" + deadlines);
        Path script = directory.resolve("enforcer.sh");
        try (var in = Enforcer.class.getResourceAsStream("enforcer.sh")) {
            Files.copy(in, script);
        }
        new Commands()
                .run(
                        "bash",
                        "-c",
                        """
                        cd "$0" && procs=$3 left=$4
                        kill() { echo "$2" >>killed; echo "$left" >"$procs"; }
                        printf() { exit 0; } # the first heartbeat
                        . ./enforcer.sh "$1" "$2"
                        """,
                        directory.toString(),
                        root.resolve("cgroup").toString(),
                        root.resolve("cgroup/memory").toString(),
                        procs.toString(),
                        left);
        return Set.copyOf(Files.readAllLines(directory.resolve("killed")));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread();
    }

    private Enforcer newEnforcer() {
        return new Enforcer(
                root.resolve("run"),
                root.resolve("cgroup"),
                Optional.of(new Watchdog(watchdog, Duration.ofSeconds(10))));
    }

    private Map<String, Long> enforce(Duration time) {
        var deadlines = Map.of("a-b", Uptime.millis() + time.toMillis());
        eventually().until(() -> enforcer.supervise(deadlines).contains("a-b"));
        return deadlines;
    }

    /** The first line is how the kernel lists a process of another PID namespace. */
    private Path addVictim(String cgroup) throws IOException {
        Path directory = Files.createDirectories(root.resolve("cgroup").resolve(cgroup));
        Files.createFile(directory.resolveSibling("cgroup.procs"));
        return Files.writeString(directory.resolve("cgroup.procs"), "0\n" + victim + "\n");
    }

    private boolean isDead() throws IOException {
        return Files.readString(Path.of("/proc/" + victim + "/stat")).contains(") Z ");
    }

    private String pid() throws IOException {
        return Files.readString(root.resolve("run/heartbeat")).split(" ", 2)[0];
    }

    private void signal(String signal) throws IOException, InterruptedException {
        new Commands().run("sh", "-c", "kill -s $0 $1", signal, pid());
    }

    private void awaitHeartbeats() {
        var seen = new HashSet<String>();
        eventually()
                .until(() ->
                        seen.add(Files.readString(root.resolve("run/heartbeat")))
                                && seen.size() > 3);
    }
}
