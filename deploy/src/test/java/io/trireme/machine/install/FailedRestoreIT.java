package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.IpRange;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.server.Server;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An {@code init --restore} that fails, in a temporary root and with its server in this process.
 */
@Tag("linux")
final class FailedRestoreIT {
    private final List<String> reported = new ArrayList<>();

    @TempDir private Path root;
    private MachineFiles files;

    /** The server of the backup. The restored one takes its free ports. */
    private ServerConfig old;

    private Optional<Server> server = Optional.empty();

    private final class FailingServices implements Services {
        private final Service failing;

        FailingServices(Service failing) {
            this.failing = failing;
        }

        @Override
        public void start(Service service) throws IOException {
            if (service == failing) {
                throw new IOException("cannot start " + service);
            }
            Path file = files.serverConfig();
            Files.writeString(
                    file,
                    Files.readString(file).replace("a: 127.0.0.1:2380", "a: " + old.raftBind()));
            server =
                    Optional.of(
                            Server.open(
                                    ServerConfig.load(file, List.of()),
                                    InstantSource.system(),
                                    new SecureRandom()));
        }

        @Override
        public void restart(Service service) {
            throw new AssertionError("restarted " + service);
        }

        @Override
        public boolean isRunning(Service service) {
            return server.isPresent();
        }

        @Override
        public void remove(Service service) {
            stopServer();
        }

        @Override
        public String logTail(Service service) {
            return "";
        }

        @Override
        public String describe() {
            return "";
        }
    }

    @AfterEach
    void stopServer() {
        server.ifPresent(Server::close);
        server = Optional.empty();
    }

    @Test
    void clusterThatHasServedKeepsRunning() throws Exception {
        restoreUntil(Service.AGENT);

        assertTrue(
                reported.getLast().contains("may have writes that no backup has"),
                reported::toString);
        assertTrue(MachineFiles.hasContent(files.store()));
        assertFalse(Files.exists(files.restoreMark()), "the next run would delete the store");
        try (var admin = Machine.adminOf(ServerConfig.load(files.serverConfig(), List.of()))) {
            admin.requireAuthenticated();
        }
    }

    @Test
    void clusterThatNeverServedIsRemoved() throws Exception {
        restoreUntil(Service.SERVER);

        assertFalse(Files.exists(files.store()), reported::toString);
        assertFalse(Files.exists(files.etc()));
    }

    private void restoreUntil(Service failing) throws IOException {
        files = new MachineFiles(root.toRealPath());
        Files.createDirectories(files.mountTable().getParent());
        Files.createFile(files.mountTable());
        Restore restore = backUp();
        var ports =
                Map.of(
                        "api-bind",
                        old.apiBind().toString(),
                        "etcd-bind",
                        old.etcd().orElseThrow().bind().toString());
        var spec =
                new MachineSpec(
                        "a", "127.0.0.1", true, true, List.of(), new TreeMap<>(ports), List.of());
        var settings =
                ServerSettings.first(files, spec, IpRange.find("127.0.0.0/8").orElseThrow(), "new");
        var machine =
                new Machine(
                        new Machine.Host(files, root, new FailingServices(failing), () -> {}),
                        _ -> {
                            throw new AssertionError("the node is being removed");
                        },
                        reported::add,
                        Duration.ofMinutes(3),
                        InstantSource.system());
        var init = new Init(machine, spec, Optional.of(restore));

        var thrown =
                assertThrows(
                        IOException.class,
                        () ->
                                init.installOrUndo(
                                        new InstallRecord("init", "", ""),
                                        settings,
                                        Optional.empty()));

        assertEquals("cannot start " + failing, thrown.getMessage());
    }

    private Restore backUp() throws IOException {
        old =
                LocalCluster.forThisProcess(root.resolve("old"), 1)
                        .configuration("server-1", "--cluster-id=memory");
        Path file = root.resolve("backup");
        try (var store = new InMemoryStore();
                var backup = store.backup()) {
            Files.copy(backup.content(), file);
        }
        RestorePoint.seal(old, file);
        return Restore.of(RestorePoint.read(file, RecoveryKeys.ofServer(old.pkiDir())));
    }
}
