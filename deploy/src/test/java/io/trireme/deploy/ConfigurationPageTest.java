package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.stream.Collectors.toCollection;

import io.trireme.config.ConfigKeys;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares the keys in docs/reference/configuration.md with those that a server reads. */
final class ConfigurationPageTest {
    private static final Pattern KEY_ROW = Pattern.compile("(?m)^\\| `([a-z][a-z0-9-]*)` \\|");

    @Test
    void everyKeyOfTheServerIsDocumented() throws IOException {
        Set<String> missing = Surface.configurationKeys(Path.of(".."));
        missing.removeAll(documentedKeys());

        assertEquals(
                Set.of(),
                missing,
                "add a table row for each key to docs/reference/configuration.md");
    }

    @Test
    void everyDocumentedKeyIsReadByTheServer() throws IOException {
        Set<String> unknown = documentedKeys();
        unknown.removeAll(Surface.configurationKeys(Path.of("..")));

        assertEquals(
                Set.of(), unknown, "docs/reference/configuration.md has keys that no server reads");
    }

    @Test
    void everyKeyOfTheServerHasAScope() {
        assertEquals(
                Surface.configurationKeys(Path.of("..")),
                ConfigKeys.all(),
                "classify each key in ConfigKeys");
    }

    private static Set<String> documentedKeys() throws IOException {
        return KEY_ROW.matcher(Files.readString(Path.of("../docs/reference/configuration.md")))
                .results()
                .map(row -> row.group(1))
                .collect(toCollection(TreeSet::new));
    }
}
