package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneId;

final class RestoreTargetTest {
    private static Instant parse(String text) {
        return RestoreTarget.AtTime.parse(
                        text, Instant.parse("2026-03-01T12:00:00Z"), ZoneId.of("Europe/Berlin"))
                .time();
    }

    @ParameterizedTest
    @CsvSource({
        "2026-02-28T10:00:00Z, 2026-02-28T10:00:00Z",
        "2026-02-28 10:00:00.5 -02:00, 2026-02-28T12:00:00.500Z",
        "2026-02-28 10:00, 2026-02-28T09:00:00Z",
        "10:00:30, 2026-03-01T09:00:30Z",
        "10m ago, 2026-03-01T11:50:00Z",
        "2 days ago, 2026-02-27T12:00:00Z"
    })
    void timeIsUnderstood(String text, Instant expected) {
        assertEquals(expected, parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "yesterday", "10m", "2026-02-30 10:00", "2026-10-25 02:30", "many ago"})
    void unclearTimeIsRefused(String text) {
        assertThrows(ConfigException.class, () -> parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "relative",
                "https://host/bucket",
                "s3://user:hunter2@bucket/x",
                "s3://bucket?secret=hunter2",
                "s3://bucket?endpoint=host",
                "s3://bucket?ca=%zz",
                "s3://"
            })
    void badUrlIsRefusedWithoutRepeatingASecret(String url) {
        assertFalse(
                assertThrows(ConfigException.class, () -> ArchiveUrl.ofSetting(url))
                        .getMessage()
                        .contains("hunter2"));
    }
}
