package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Path;

final class MachineOptionsTest {
    private static String stored(String key, String value) throws IOException {
        return CommandLine.populateCommand(
                        new MachineOptions(),
                        "--name=n",
                        "--address=192.0.2.7",
                        "--set=" + key + "=" + value)
                .spec(true)
                .settings()
                .get(key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "audit-policy-file",
                "audit-log-path",
                "authentication-config",
                "backup-dir"
            })
    void relativePathIsStoredAsAnAbsoluteOne(String key) throws IOException {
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
    void otherValuesAreStoredAsGiven(String key, String value) throws IOException {
        assertEquals(value, stored(key, value));
    }
}
