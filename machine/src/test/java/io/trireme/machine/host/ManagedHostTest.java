package io.trireme.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.Endpoint;
import io.trireme.machine.cluster.ProcessFile;
import io.trireme.machine.install.Service;
import io.trireme.operations.Attempt;
import io.trireme.operations.Restarts;
import io.trireme.operations.Task;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.TaskSource;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.status.StatusReader;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The actions of a host, on a platform that only records what it is asked to do. */
final class ManagedHostTest implements Platform, TaskSource {
    private final List<String> calls = new ArrayList<>();
    private final ManagedHost host = new ManagedHost(this, InstantSource.system());
    private boolean server = true;
    private boolean running = true;
    private boolean confirmed = true;
    private boolean dies;
    private int boot;

    @TempDir Path directory;

    @BeforeEach
    void configure() throws IOException {
        Files.writeString(
                serverConfig().orElseThrow(),
                "{name: m, cluster-id: test, data-dir: %1$s/data, pki-dir: %1$s, members: {m: 'h:1'}, api-bind: 'h:2'}"
                        .formatted(directory));
    }

    private void run(String action, String operation) throws Exception {
        host.actions()
                .get(action)
                .run(new Attempt(new Claim(operation, 1, 1, Restarts.ofServer("m")), this));
    }

    @Test
    void serverIsNotStoppedForAClaimThatHasEnded() {
        confirmed = false;

        assertThrows(TaskFailedException.class, () -> run(Restarts.SERVER, "a"));
        assertEquals(List.of(), calls);
    }

    @Test
    void serverIsNotStoppedIfItCouldNotStartAgain() throws IOException {
        Files.writeString(serverConfig().orElseThrow(), "name: [");

        assertThrows(TaskFailedException.class, () -> run(Restarts.SERVER, "a"));
        assertThrows(TaskFailedException.class, () -> run(RestartKind.REBOOT, "a"));
        assertEquals(List.of(), calls);
        assertEquals(0, boot);
    }

    @Test
    void serverThatExitsFailsTheTaskWithItsLog() {
        var failure = assertThrows(TaskFailedException.class, () -> run(Restarts.SERVER, "a"));

        assertEquals(
                "the server of m has exited. Its log ends with:\n  bad key", failure.getMessage());
    }

    @Test
    void startThatThrowsFailsTheTaskWhichIsThenNotRepeated() {
        dies = true;

        var failure = assertThrows(TaskFailedException.class, () -> run(Restarts.SERVER, "a"));

        assertTrue(failure.getMessage().startsWith("cannot restart the server of m: "));
    }

    @Test
    void nextRunnerStartsAServerThatWasLeftStopped() throws Exception {
        dies = true;
        assertThrows(IOException.class, () -> run(Restarts.SERVER, "a"));
        dies = false;

        host.supervise();
        host.supervise();

        assertEquals(List.of("restart SERVER", "restart SERVER"), calls);
    }

    @Test
    void machineRebootsOnceForEachOperation() throws Exception {
        server = false;
        dies = true;
        assertThrows(IOException.class, () -> run(RestartKind.REBOOT, "a"));
        dies = false;

        run(RestartKind.REBOOT, "a");
        assertEquals(1, boot);

        run(RestartKind.REBOOT, "b");
        assertEquals(2, boot);
    }

    @Test
    void statusOfThePreviousAgentDoesNotCount() {
        var ready =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("status", "True")
                        .put("lastHeartbeatTime", "2026-01-01T00:00:10Z");
        Instant reported = Instant.parse("2026-01-01T00:00:10.500Z");

        assertTrue(StartupCheck.findNodeProblem(ready, reported.plusSeconds(1), true).isPresent());
        assertTrue(StartupCheck.findNodeProblem(ready, reported, true).isEmpty());
        assertTrue(
                StartupCheck.findNodeProblem(ready.put("status", "False"), reported, true)
                        .isPresent());
    }

    @Override
    public Optional<Claim> claim(Task.Place place, String machine) {
        return Optional.empty();
    }

    @Override
    public boolean report(Report report) {
        return confirmed;
    }

    @Override
    public String name() {
        return "m";
    }

    @Override
    public Optional<Path> serverConfig() {
        return Optional.of(directory.resolve("server.yaml")).filter(_ -> server);
    }

    @Override
    public boolean hasAgent() {
        return false;
    }

    @Override
    public boolean hasKubelet() {
        return false;
    }

    @Override
    public Optional<Path> localCluster() {
        return Optional.empty();
    }

    @Override
    public RunnerFiles files() {
        return new RunnerFiles(directory, new ProcessFile(directory.resolve("pid")));
    }

    @Override
    public Endpoint find() throws IOException {
        throw new IOException("no cluster");
    }

    @Override
    public StatusReader openStatus() throws IOException {
        throw new IOException("no cluster");
    }

    @Override
    public void restart(Service service) throws IOException {
        calls.add("restart " + service);
        running = false;
        dieIfAsked();
    }

    @Override
    public boolean isRunning(Service service) {
        return running;
    }

    @Override
    public String logTail(Service service) {
        return "bad key";
    }

    @Override
    public Optional<Boot> findBoot() {
        return Optional.of(new Boot("boot-" + boot, Instant.EPOCH));
    }

    @Override
    public void requireRebootable() {}

    @Override
    public void reboot() throws IOException {
        boot++;
        dieIfAsked();
    }

    private void dieIfAsked() throws IOException {
        if (dies) {
            throw new IOException("the runner was killed");
        }
    }
}
