package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class StoreBackupsCommandTest {
    @TempDir private Path directory;
    @TempDir private Path shared;

    @Test
    void directoryThatServersShareIsListedOnce() throws IOException {
        LocalSettings.change(
                LocalCluster.forThisProcess(directory, 3),
                Map.of("backup-dir", shared.toString()),
                List.of());
        Path newer = Files.createFile(shared.resolve("trireme-a-0-20300102T000000Z.backup"));
        Path older = Files.createFile(shared.resolve("trireme-b-0-20300101T000000Z.backup"));
        var command = new CommandRun();

        assertEquals(
                0,
                command.run("store", "backups", "-o", "json", "--dir=" + directory),
                command.err::toString);

        assertEquals(
                List.of(older.toString(), newer.toString()),
                JsonMapper.shared().readTree(command.out.toString()).findValuesAsString("file"));
    }
}
