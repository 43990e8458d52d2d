package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.util.stream.Collectors.toCollection;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ServerConfig;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares the keys in docs/reference/configuration.md with those that a server reads. */
final class ConfigurationPageTest {
    private static final Pattern KEY_ROW = Pattern.compile("(?m)^\\| `([a-z][a-z0-9-]*)` \\|");

    @Test
    void everyKeyOfTheServerIsDocumented() throws IOException {
        Set<String> missing = readKeys();
        missing.removeAll(documentedKeys());

        assertEquals(
                Set.of(),
                missing,
                "add a table row for each key to docs/reference/configuration.md");
    }

    @Test
    void everyDocumentedKeyIsReadByTheServer() throws IOException {
        Set<String> unknown = documentedKeys();
        unknown.removeAll(readKeys());

        assertEquals(
                Set.of(), unknown, "docs/reference/configuration.md has keys that no server reads");
    }

    @Test
    void everyKeyOfTheServerHasAScope() {
        assertEquals(readKeys(), ConfigKeys.all(), "classify each key in ConfigKeys");
    }

    /** The error for an unknown key ends with a list of all keys that were read. */
    private static Set<String> readKeys() {
        Path file = Path.of("three-nodes/server.yaml");
        List<String> overrides = List.of("--cluster-id=test", "--no-such-key=1");
        var e = assertThrows(ConfigException.class, () -> ServerConfig.load(file, overrides));
        return new TreeSet<>(
                List.of(e.getMessage().replaceFirst(".*known keys are ", "").split(", ")));
    }

    private static Set<String> documentedKeys() throws IOException {
        return KEY_ROW.matcher(Files.readString(Path.of("../docs/reference/configuration.md")))
                .results()
                .map(row -> row.group(1))
                .collect(toCollection(TreeSet::new));
    }
}
