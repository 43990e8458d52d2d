package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The commands of {@code record-installation.sh} can be repeated on the machines they set up. */
final class ReleasedInstallRecordTest {
    private static final Path RECORDS =
            Path.of("../deploy/src/test/resources/released/0.4.0/installation");

    @TempDir private Path root;

    @Test
    void initCanBeRepeated() throws IOException {
        MachineFiles files = install("init.json");
        var spec =
                new MachineSpec(
                        "one",
                        "192.0.2.11",
                        true,
                        false,
                        List.of("api.example.org"),
                        new TreeMap<>(Map.of("backup-retention", "5")),
                        List.of());

        assertFalse(new InstallRecord("init", spec.options(), "").isNew(files));
        assertTrue(InstallRecord.isFromInit(files));
        assertTrue(InstallRecord.isWithoutAgent(files));
    }

    @Test
    void joinOfAWorkerCanBeRepeatedWithAnotherAddress() throws IOException {
        MachineFiles files = install("join.json");
        String hash = JsonMapper.shared().readTree(files.installRecord()).get("caHash").asString();
        var spec =
                new MachineSpec(
                        "two",
                        "192.0.2.22",
                        false,
                        true,
                        List.of(),
                        new TreeMap<>(),
                        List.of("--disable=network,proxy,dns"));

        assertFalse(new InstallRecord("join", spec.options(), hash).isNew(files));
        assertFalse(InstallRecord.isFromInit(files));
    }

    private MachineFiles install(String record) throws IOException {
        var files = new MachineFiles(root);
        Files.createDirectories(files.etc());
        Files.copy(RECORDS.resolve(record), files.installRecord());
        return files;
    }
}
