package io.trireme.node.kubelet.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

final class LogReaderTest {
    private static final String LOG =
            """
            2026-01-02T03:04:01.5Z stdout F one
            2026-01-02T03:04:02.000000001Z stderr F two words
            not a record
            2026-01-02T03:04:03+02:00 stdout P thr
            2026-01-02T03:04:04Z stdout F ee
            2026-01-02T03:04:05Z stdout F\s
            """;
    private static final Set<LogStream> BOTH = EnumSet.allOf(LogStream.class);
    private static final OptionalLong NONE = OptionalLong.empty();
    private static final LogOptions ALL = new LogOptions(BOTH, NONE, Optional.empty(), false, NONE);

    @TempDir Path directory;

    private Path write(String log) throws IOException {
        return Files.writeString(directory.resolve("0.log"), log);
    }

    private String read(String log, LogOptions options) throws IOException {
        var output = new ByteArrayOutputStream();
        try (var reader = LogReader.openNow(write(log), options)) {
            reader.copyTo(output::write);
        }
        return output.toString(UTF_8);
    }

    @Test
    void joinsPartialRecordsAndSkipsOtherLines() throws IOException {
        assertEquals("one\ntwo words\nthree\n\n", read(LOG, ALL));
    }

    @Test
    void tailLeavesOutLinesThatArriveWhileItIsRead() throws IOException {
        String record = "2026-01-02T03:04:05Z stdout F line\n";
        Path log = write(record.repeat(2000));
        var output = new ByteArrayOutputStream();

        try (var reader = LogReader.openNow(log, LogOptions.tail(1500))) {
            reader.copyTo(bytes -> {
                output.write(bytes);
                Files.writeString(log, record, StandardOpenOption.APPEND);
            });
        }

        assertEquals(1500, output.toString(UTF_8).lines().count());
    }

    @Test
    void decodesBytesThatArriveOneByOne() {
        var decoder = new LogDecoder(ALL);
        var output = new ByteArrayOutputStream();
        for (byte next : ("x".repeat(300) + "\n" + LOG).getBytes(UTF_8)) {
            output.writeBytes(decoder.decode(new byte[] {next}, 1));
        }
        assertEquals("one\ntwo words\nthree\n\n", output.toString(UTF_8));
    }

    @Test
    void timestampsHaveNineDigitsAndBeginLinesOnly() throws IOException {
        assertEquals(
                """
                2026-01-02T03:04:01.500000000Z one
                2026-01-02T03:04:02.000000001Z two words
                2026-01-02T03:04:03.000000000+02:00 three
                2026-01-02T03:04:05.000000000Z\s
                """,
                read(LOG, new LogOptions(BOTH, NONE, Optional.empty(), true, NONE)));
    }

    @Test
    void sinceIncludesItsOwnInstant() throws IOException {
        var since = Optional.of(Instant.parse("2026-01-02T03:04:04Z"));
        assertEquals("ee\n\n", read(LOG, new LogOptions(BOTH, NONE, since, false, NONE)));
    }

    @Test
    void limitCutsWithinALine() throws IOException {
        assertEquals(
                "one\ntw",
                read(LOG, new LogOptions(BOTH, NONE, Optional.empty(), false, OptionalLong.of(6))));
    }

    @Test
    void tailCountsTheLinesOfTheWantedStream() throws IOException {
        assertEquals(
                "two words\n",
                read(
                        LOG,
                        new LogOptions(
                                Set.of(LogStream.STDERR),
                                OptionalLong.of(1),
                                Optional.empty(),
                                false,
                                NONE)));
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "1, |", "2, three||", "3, two words|three||", "9, one|two words|three||"})
    void tailCountsWholeLines(int lines, String expected) throws IOException {
        assertEquals(expected.replace('|', '\n'), read(LOG, LogOptions.tail(lines)));
    }

    @Test
    void tailCountsAnUnfinishedLastLine() throws IOException {
        assertEquals("ab", read(LOG + "T stdout P a\nT stdout P b\n", LogOptions.tail(1)));
    }

    @Test
    void tailOfAnEmptyLogIsEmpty() throws IOException {
        assertEquals("", read("", LogOptions.tail(1)));
    }

    /** Records of 64 bytes end exactly where the search's blocks do; the others do not. */
    @ParameterizedTest
    @ValueSource(ints = {52, 53, 20_000})
    void tailIsExactAcrossBlocks(int width) throws IOException {
        var lines =
                IntStream.range(0, 2 + 60_000 / width)
                        .mapToObj(("%0" + width + "d\n")::formatted)
                        .toList();
        String log = lines.stream().map(line -> "T stdout F " + line).collect(Collectors.joining());
        assertEquals(
                String.join("", lines.subList(1, lines.size())),
                read(log, LogOptions.tail(lines.size() - 1)));
    }

    @Test
    void followReadsTheRestOfARotatedFileAndThenTheNewOne() throws Exception {
        var log = write("T stdout F one\nT stdout F tw");
        var output = new ByteArrayOutputStream();
        try (var reader = LogReader.openNow(log, ALL)) {
            reader.follow(
                    bytes -> {
                        if (output.size() == 0) {
                            var rotated = Files.move(log, directory.resolve("0.log.1"));
                            write("T stdout F three\n");
                            Files.writeString(rotated, "o\n", StandardOpenOption.APPEND);
                        }
                        output.write(bytes);
                    },
                    () -> false);
        }
        assertEquals("one\ntwo\nthree\n", output.toString(UTF_8));
    }

    @Test
    void terminationMessageIsTheLastBytesWithoutHalfACharacter() throws IOException {
        var log = write("T stdout F one\nT stderr F twö\nT stdout F three\n");
        assertEquals("twö\nthree\n", ContainerLogs.tail(log, 2, 100));
        assertEquals("\nthree\n", ContainerLogs.tail(log, 2, 8));
    }
}
