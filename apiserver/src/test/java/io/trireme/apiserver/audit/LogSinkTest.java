package io.trireme.apiserver.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

class LogSinkTest {
    @TempDir Path directory;
    private Instant now = Instant.parse("2030-01-02T03:04:05Z");

    private LogSink sink(int backups, Duration age, boolean compress, long reserve) {
        return new LogSink(
                new AuditConfig.Log(
                        directory.resolve("audit/a.log"), 10, backups, age, compress, reserve),
                () -> now);
    }

    private static List<byte[]> events(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
    }

    private Map<String, String> files() throws IOException {
        var contents = new TreeMap<String, String>();
        try (var files = Files.list(directory.resolve("audit"))) {
            for (Path file : files.toList()) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
                try (var raw = Files.newInputStream(file);
                        var in = file.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
                    contents.put(
                            file.getFileName().toString(), new String(in.readAllBytes(), UTF_8));
                }
            }
        }
        return contents;
    }

    @Test
    void rotatesBetweenEventsAndKeepsTheNewestFiles() throws IOException {
        var sink = sink(2, Duration.ZERO, false, 0);

        sink.write(
                events(
                        "1111",
                        "2222",
                        "3333",
                        "4444",
                        "longer than a file",
                        "5555",
                        "666666",
                        "7"));

        assertEquals(
                Map.of(
                        "a-2030-01-02T03-04-05.002.log",
                        "longer than a file\n",
                        "a-2030-01-02T03-04-05.003.log",
                        "5555\n",
                        "a.log",
                        "666666\n7\n"),
                files());
    }

    @Test
    void compressesAndExpiresOnlyItsOwnFiles() throws IOException {
        var sink = sink(0, Duration.ofDays(1), true, 0);
        sink.write(events("11111111", "22222222"));
        Files.move(directory.resolve("audit/a.log"), directory.resolve("audit/a-1.log"));
        now = now.plus(Duration.ofDays(2));

        sink.write(events("33333333", "44444444"));

        assertEquals(
                Map.of(
                        "a-1.log",
                        "22222222\n",
                        "a-2030-01-04T03-04-05.000.log.gz",
                        "33333333\n",
                        "a.log",
                        "44444444\n"),
                files());
    }

    @Test
    void tornLineOfACrashIsEnded() throws IOException {
        var sink = sink(0, Duration.ZERO, false, 0);
        sink.check();
        Files.writeString(directory.resolve("audit/a.log"), "11");

        sink.write(events("22"));

        assertEquals(Map.of("a.log", "11\n22\n"), files());
    }

    @Test
    void reservedSpaceIsNotUsed() throws IOException {
        var sink = sink(0, Duration.ZERO, false, Long.MAX_VALUE);

        assertThrows(IOException.class, () -> sink.write(events("1")));
        assertEquals(Map.of("a.log", ""), files());
    }
}
