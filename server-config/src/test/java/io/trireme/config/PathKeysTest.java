package io.trireme.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Map;

final class PathKeysTest {
    private static String stored(String key, String value) {
        return PathKeys.withAbsolutePaths(Map.of(key, value)).get(key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "audit-policy-file",
                "audit-log-path",
                "authentication-config",
                "backup-dir"
            })
    void relativePathIsStoredAsAnAbsoluteOne(String key) {
        assertEquals(Path.of("etc/a b").toAbsolutePath().toString(), stored(key, "etc/a b"));
    }

    @ParameterizedTest
    @CsvSource({
        "audit-log-path, none",
        "audit-log-path, -",
        "token-file, /etc/tokens.csv",
        "token-file, ''",
        "node-failover, fast"
    })
    void otherValuesAreStoredAsGiven(String key, String value) {
        assertEquals(value, stored(key, value));
    }
}
