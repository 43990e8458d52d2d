package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class ConfigSourceTest {
    @Test
    void serverCanBeReachedWhileItsClusterSettingsAreInvalid(@TempDir Path root) throws Exception {
        Path file =
                Files.writeString(
                        root.resolve("server.yaml"),
                        """
                        name: a
                        cluster-id: test
                        data-dir: %1$s/data
                        pki-dir: %1$s
                        members:
                          a: 127.0.0.1:2380
                        api-bind: 127.0.0.1:6443
                        """
                                .formatted(root));
        var source = new ConfigSource(file, List.of());
        var api = source.load().config().ownApi();
        Files.writeString(SettingsCopy.file(root, "a"), "{");

        assertThrows(ConfigException.class, source::load);
        assertEquals(api, source.loadForAccess().ownApi());
    }
}
