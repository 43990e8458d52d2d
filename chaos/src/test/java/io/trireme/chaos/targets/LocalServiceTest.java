package io.trireme.chaos.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LocalServiceTest {
    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "70, false", "78, false"})
    void restartWaitsForTheExitCode(int code, boolean restarts) throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "read -r line; exit " + code).start();
        try (var _ = process.getOutputStream()) {
            assertFalse(LocalService.needsRestart(process));
        }

        assertEquals(code, process.waitFor());
        assertEquals(restarts, LocalService.needsRestart(process));
    }
}
