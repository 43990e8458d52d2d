package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.disk.PowerCutDisk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

@Tag("root")
final class DataDirectoryPowerCutTest {
    @Test
    void fileInANewDataDirectorySurvives(@TempDir Path root) throws IOException {
        try (var disk = PowerCutDisk.mount(root)) {
            Path file;
            try (var data = DataDirectory.open(root.resolve("lib/node"))) {
                data.write("key", "secret".getBytes(StandardCharsets.UTF_8));
                file = data.path("key");
            }

            disk.restoreOnlySynced();

            assertEquals("secret", Files.readString(file));
        }
    }
}
