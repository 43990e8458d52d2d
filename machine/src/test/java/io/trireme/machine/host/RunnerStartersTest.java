package io.trireme.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.Service;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The start of a runner on a machine with systemd, below a temporary root. */
final class RunnerStartersTest {
    private static final String UNIT = "trireme-operation.path";

    private MachineFiles files;
    private Path units;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        files = new MachineFiles(root);
        units = root.resolve("etc/systemd/system");
        Files.createDirectories(units.resolve("multi-user.target.wants"));
        Files.createDirectories(root.resolve("run/systemd/system"));
    }

    private void start(boolean standard) throws IOException {
        new RunnerStarters.Installed(files, Service.SERVER, standard).start("m");
    }

    private void assertDeclines(boolean standard, String text) {
        String message = assertThrows(RejectedException.class, () -> start(standard)).getMessage();
        assertTrue(message.contains(text), message);
        assertFalse(Files.exists(files.trigger(Service.SERVER)));
    }

    @Test
    void serverWritesAnEmptyTrigger() throws IOException {
        Files.createFile(units.resolve("multi-user.target.wants").resolve(UNIT));

        assertDeclines(true, "lacks RuntimeDirectory=trireme-server");

        Files.createDirectories(files.trigger(Service.SERVER).getParent());
        start(true);
        assertEquals(0, Files.size(files.trigger(Service.SERVER)));
    }

    @Test
    void machineWithoutTheUnitsSaysWhatToDo() throws IOException {
        assertDeclines(true, "sudo trireme operation enable");
        assertDeclines(false, "started by hand");

        Files.createSymbolicLink(units.resolve(UNIT), Path.of("/dev/null"));
        assertDeclines(true, "is masked");
    }

    @Test
    void invalidConfigurationIsNamedAndStartsNoRunner(@TempDir Path directory) throws IOException {
        String valid =
                "name: a\ncluster-id: test\ndata-dir: %1$s/data\npki-dir: %1$s\nmembers: {a: 'h:1'}\napi-bind: 'h:2'\n"
                        .formatted(directory);
        Path file = Files.writeString(directory.resolve("server.yaml"), valid);
        var started = new ArrayList<String>();
        var starter = new ValidatingStarter("a", new ConfigSource(file, List.of()), started::add);
        starter.start("a");

        Files.writeString(file, valid + "backup-retension: 3\n");

        String message = assertThrows(ConfigException.class, () -> starter.start("a")).getMessage();
        assertTrue(message.contains("backup-retension"), message);
        starter.start("b");
        assertEquals(List.of("a", "b"), started);
    }

    @Test
    void unitsNameTheFilesThatTheCodeWrites() throws IOException {
        MachineFiles system = MachineFiles.SYSTEM;
        Path resume = RunnerFiles.of(system).resume();
        var lines = Files.readAllLines(Path.of("../deploy/three-nodes", UNIT));

        for (Service service : Service.values()) {
            Path trigger = system.trigger(service);
            assertTrue(lines.contains("PathChanged=" + trigger));
            assertTrue(
                    Files.readAllLines(Path.of("../deploy/three-nodes", service.unit()))
                            .contains(
                                    "RuntimeDirectory="
                                            + Path.of("/run").relativize(trigger.getParent())));
        }
        assertTrue(lines.contains("PathExists=" + resume));
        assertTrue(
                Files.readString(Path.of("../deploy/three-nodes/trireme-operation.service"))
                        .contains("exec /bin/sh " + resume + ";"));
    }
}
