package io.trireme.node.kubelet.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.cri.CriException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPInputStream;

final class LogRotationTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:00Z");
    private static final LogRotation ROTATION = new LogRotation(4, 4);

    @TempDir Path directory;
    private Path log;

    @BeforeEach
    void locate() {
        log = directory.resolve("0.log");
    }

    private void rotate(int second) throws Exception {
        ROTATION.rotateIfFull(log, NOW.plusSeconds(second), this::reopen);
    }

    private void reopen() {
        try {
            Files.createFile(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> files() throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void smallLogStays() throws Exception {
        Files.writeString(log, "abc");
        rotate(0);
        assertEquals(List.of("0.log"), files());
    }

    @Test
    void keepsTheNewestFilesAndCompressesAllButOne() throws Exception {
        Files.writeString(directory.resolve("10.log"), "another run");
        for (int second = 1; second <= 6; second++) {
            Files.writeString(log, "log " + second);
            rotate(second);
        }
        assertEquals(
                List.of(
                        "0.log",
                        "0.log.20260102-030404.gz",
                        "0.log.20260102-030405.gz",
                        "0.log.20260102-030406",
                        "10.log"),
                files());
        try (var gzip =
                new GZIPInputStream(
                        Files.newInputStream(directory.resolve("0.log.20260102-030405.gz")))) {
            assertEquals("log 5", new String(gzip.readAllBytes(), UTF_8));
        }
    }

    @Test
    void failedReopenPutsTheLogBack() throws Exception {
        Files.writeString(log, "full");
        LogRotation.Reopen failing =
                () -> {
                    throw new CriException(CriException.Kind.UNAVAILABLE, "Unavailable", "down");
                };
        assertThrows(CriException.class, () -> ROTATION.rotateIfFull(log, NOW, failing));
        assertEquals(List.of("0.log"), files());
        assertEquals("full", Files.readString(log));
    }

    @Test
    void repairsACrashBeforeTheReopen() throws Exception {
        rotate(0);
        assertEquals(List.of("0.log"), files());
    }

    @Test
    void repairsACrashDuringCompression() throws Exception {
        for (String suffix : List.of("", ".1", ".1.gz", ".2", ".2.tmp")) {
            Files.writeString(Path.of(log + suffix), "full");
        }
        rotate(0);
        assertEquals(
                List.of("0.log", "0.log.1.gz", "0.log.2.gz", "0.log.20260102-030400"), files());
    }
}
