package io.trireme.machine.host.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.SettingsCopy;
import io.trireme.config.admin.AdminClient;
import io.trireme.machine.host.Host;
import io.trireme.operations.Attempt;
import io.trireme.operations.Task;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.TaskSource;
import io.trireme.operations.settings.SettingsPlan;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class SettingsRestartTest {
    @TempDir private Path directory;

    /** The change with which the server was started each time; empty for none. */
    private final List<String> starts = new ArrayList<>();

    private Optional<IOException> trialFailure = Optional.empty();
    private final SettingsRestart extension = new SettingsRestart(new HostWithoutQuorum());

    private final class HostWithoutQuorum implements Host {
        @Override
        public String name() {
            return "a";
        }

        @Override
        public Optional<Path> serverConfig() {
            return Optional.of(directory.resolve("server.yaml"));
        }

        @Override
        public boolean hasAgent() {
            return false;
        }

        @Override
        public Optional<Path> localCluster() {
            return Optional.empty();
        }

        @Override
        public Path stateDirectory() {
            return directory;
        }

        @Override
        public AdminClient.Connector connector() {
            return () -> {
                throw new IOException("no quorum");
            };
        }

        @Override
        public void restartServer(Attempt attempt) throws IOException {
            restartWithoutCluster();
            if (trialFailure.isPresent() && !starts.getLast().isEmpty()) {
                throw trialFailure.get();
            }
        }

        @Override
        public void restartWithoutCluster() throws IOException {
            Path link = SettingsCopy.trialLink(serverConfig().orElseThrow());
            starts.add(Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "");
        }

        @Override
        public void restartAgent(Attempt attempt) {
            throw new AssertionError("no agent");
        }
    }

    private void run(String action, String change) throws Exception {
        var task = Task.of(Task.Place.HOST, "a", action, Map.of(SettingsPlan.CHANGE, change));
        extension
                .actions()
                .get(action)
                .run(new Attempt(new TaskSource.Claim("op", 1, 1, task), null));
    }

    @Test
    void undoRestartsOnceAndOnlyAfterATrial() throws Exception {
        run(SettingsPlan.RESTART_BACK, "1");
        run(SettingsPlan.RESTART, "1");
        run(SettingsPlan.RESTART_BACK, "1");
        run(SettingsPlan.RESTART_BACK, "1");

        assertEquals(List.of("1", ""), starts);
    }

    @Test
    void serverThatDoesNotStartGoesBackWithoutWaitingForTheUndo() {
        trialFailure = Optional.of(new TaskFailedException("exit code 78"));

        assertEquals(
                "exit code 78",
                assertThrows(TaskFailedException.class, () -> run(SettingsPlan.RESTART, "1"))
                        .getMessage());

        assertEquals(List.of("1", ""), starts);
    }

    @Test
    void trialThatWasCutOffGoesBackIfTheQuorumStaysAway() throws Exception {
        trialFailure = Optional.of(new IOException("cut off"));
        assertThrows(IOException.class, () -> run(SettingsPlan.RESTART, "1"));
        assertTrue(extension.supervise());
        assertEquals(List.of("1"), starts);

        Files.setLastModifiedTime(directory.resolve("settings-trial"), FileTime.fromMillis(0));

        assertFalse(extension.supervise());
        assertEquals(List.of("1", ""), starts);
    }

    @Test
    void changeThatIsAPathIsRejected() {
        assertThrows(TaskFailedException.class, () -> run(SettingsPlan.RESTART, "../other"));

        assertEquals(List.of(), starts);
    }
}
