package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Errors whose cause cannot be seen in the file. */
final class SettingsErrorsTest {
    @TempDir Path directory;

    private void assertRejected(String text, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("server.yaml"), text);
        var thrown = assertThrows(ConfigException.class, () -> ServerConfig.load(file, List.of()));
        assertTrue(thrown.getMessage().contains(message), thrown::getMessage);
    }

    @Test
    void tabAsIndentationIsNamedWithItsLine() throws IOException {
        assertRejected("peers:\n\ta: b\n", "line 2, column 1: found character '\\t(TAB)'");
    }

    @Test
    void emptyFileHasNoKeys() throws IOException {
        assertRejected("", "is missing; no keys are configured");
    }
}
