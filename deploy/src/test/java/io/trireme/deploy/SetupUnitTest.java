package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

/** The script of the unattended installation's unit, with a shell in place of the command. */
@Tag("linux")
final class SetupUnitTest {
    @ParameterizedTest
    @CsvSource({"0, false, false", "4, false, false", "1, true, true", "78, true, true"})
    void unitKeepsItsSecretAndRepeatsOnlyUntilTheMachineIsInstalled(
            int code, boolean keepsSecret, boolean repeats, @TempDir Path directory)
            throws Exception {
        String unit = Files.readString(Path.of("three-nodes/trireme-setup@.service"));
        String script =
                unit.replaceFirst("(?s).*\nExecStart=/bin/sh -ec '(.*?)'\n.*", "$1")
                        .replace("$$", "$")
                        .replace("/opt/trireme/trireme %i", "sh -c 'exit " + code + "'");
        Path secret = Files.createFile(directory.resolve("secret"));

        int exit =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor();

        assertEquals(code, exit);
        assertEquals(keepsSecret, Files.exists(secret));
        assertEquals(
                repeats, exit != 0 && !unit.contains("\nRestartPreventExitStatus=" + exit + "\n"));
    }
}
