package io.trireme.protection.archive;

import static com.google.common.primitives.Bytes.concat;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;

import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.Backup;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of an archive, and their names. */
final class ArchiveParserFuzzTest implements FuzzSuite {
    private static final byte[] FULL_HEADER = "trireme-archive-full 1\n".getBytes(UTF_8);
    private static final byte[] CONTENT = "content".getBytes(UTF_8);

    /** Fixed, so that a sealed input stays valid from run to run. */
    private static final RecoveryKey KEY = RecoveryKey.parse("A".repeat(43) + "=", "the key");

    @Override
    public List<FuzzTarget> targets(Path directory) throws IOException {
        Predicate<Exception> damaged = DamagedFileException.class::isInstance;
        byte[] sealed =
                SealedFile.seal(new ByteArrayInputStream(CONTENT), "file", KEY).readAllBytes();
        var origin =
                new Origin(Instant.EPOCH, "s1", true, "it forked", new TreeMap<>(Map.of("a", 1L)));
        return List.of(
                new FuzzTarget(
                        "archive-segment",
                        List.of(PlainBlocks.sample()),
                        input -> PlainBlocks.read(input, directory),
                        damaged),
                new FuzzTarget(
                        "archive-full",
                        List.of(sizeAndBackup()),
                        ArchiveParserFuzzTest::readFull,
                        damaged),
                new FuzzTarget(
                        "archive-sealed", List.of(sealed), ArchiveParserFuzzTest::unseal, damaged),
                new FuzzTarget(
                        "archive-origin",
                        List.of(origin.encode()),
                        input ->
                                Origin.parse(input)
                                        .orElseThrow(() -> new DamagedFileException("origin"))
                                        .findWarning("archive", Instant.EPOCH, Duration.ZERO),
                        damaged),
                new FuzzTarget(
                        "archive-names",
                        List.of(listing()),
                        ArchiveParserFuzzTest::readListing,
                        damaged));
    }

    private static byte[] sizeAndBackup() throws IOException {
        try (var store = new InMemoryStore()) {
            store.commit(Transaction.put(Bytes.wrap(CONTENT), Bytes.wrap(CONTENT)));
            try (Backup backup = store.backup()) {
                return concat(
                        Longs.toByteArray(backup.sizeBytes()), backup.content().readAllBytes());
            }
        }
    }

    private static void readFull(byte[] input) throws IOException {
        var in = new ByteArrayInputStream(input);
        byte[] file =
                concat(
                        FULL_HEADER,
                        in.readNBytes(Long.BYTES),
                        PlainBlocks.deflate(in.readAllBytes()));
        FullBackup.read("full", new ByteArrayInputStream(file), (FullBackup.Keys) _ -> {});
    }

    private static void unseal(byte[] input) throws IOException {
        try (var in =
                SealedFile.unseal(new ByteArrayInputStream(input), "file", RecoveryKeys.of(KEY))) {
            assertArrayEquals(CONTENT, in.readAllBytes());
        }
    }

    private static byte[] listing() {
        Instant later = Instant.EPOCH.plusSeconds(600);
        return Stream.of(
                        new ArchiveFile(ArchiveFile.Kind.FULL, 1, 1, Instant.EPOCH, 0),
                        new ClockJump(1, Instant.EPOCH, later).marker(),
                        new ArchiveFile(ArchiveFile.Kind.CHANGES, 1, 3, later, 0))
                .map(ArchiveFile::name)
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8);
    }

    private static void readListing(byte[] input) throws DamagedFileException {
        var files = new ArrayList<ArchiveFile>();
        for (String name : new String(input, UTF_8).lines().toList()) {
            files.add(ArchiveFile.parse(name, 0).orElseThrow(() -> new DamagedFileException(name)));
            // A file is read and deleted by this name.
            assertEquals(name, files.getLast().name());
        }
        var catalog = new Catalog(files);
        assertDoesNotThrow(catalog::spans);
        assertDoesNotThrow(catalog::times);
    }
}
