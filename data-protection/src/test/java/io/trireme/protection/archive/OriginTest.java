package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;

final class OriginTest {
    @ParameterizedTest
    @CsvSource({"-PT1H, P9D, true", "-P2D, PT1H, false", "P8D, PT1H, true", "P8D, P2D, false"})
    void forkIsReportedForADayEvenIfTheClockWasAhead(
            Duration dated, Duration uptime, boolean reported) {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        var origin = new Origin(now.plus(dated), "server-1", false, "reverted", new TreeMap<>());
        assertEquals(reported, origin.findWarning("the archive", now, uptime).isPresent());
    }
}
