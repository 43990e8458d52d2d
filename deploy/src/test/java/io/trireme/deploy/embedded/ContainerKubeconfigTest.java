package io.trireme.deploy.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

final class ContainerKubeconfigTest {
    @TempDir private Path directory;

    @Test
    void fileOfAKilledContainerDoesNotSignalReadiness() throws IOException {
        Path file = directory.resolve("kubeconfig");
        ContainerKubeconfig.prepare(file).publish("kind: Config", Optional.empty());
        assertTrue(Files.exists(file));
        try (var _ = ContainerKubeconfig.prepare(file)) {
            assertFalse(Files.exists(file));
        }
    }

    @Test
    void usersFileIsNeitherDeletedNorReplaced() throws IOException {
        Path file = directory.resolve("kubeconfig");
        try (var kubeconfig = ContainerKubeconfig.prepare(file)) {
            kubeconfig.publish("kind: Config", Optional.empty());
            Files.writeString(file, "merged");
        }
        assertThrows(ConfigException.class, () -> ContainerKubeconfig.prepare(file));
        assertEquals("merged", Files.readString(file));
    }

    @Test
    void missingDirectoryIsReportedBeforeTheStart() {
        var error =
                assertThrows(
                        ConfigException.class,
                        () -> ContainerKubeconfig.prepare(directory.resolve("out/kubeconfig")));
        assertTrue(error.getMessage().contains("/out; mount a directory"), error::getMessage);
    }
}
