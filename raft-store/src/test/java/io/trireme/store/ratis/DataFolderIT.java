package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RocksManifest;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.log.LogSegmentFileTest;
import io.trireme.store.ratis.transport.PeerProtocol;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A group of one member, and what may be wrong with its folder. */
@Timeout(120)
class DataFolderIT {
    private static final Bytes KEY = Bytes.utf8("/a");

    @TempDir Path folder;

    @Test
    void aFolderOfAnotherClusterIsRefusedAndLeftAsItWas() throws IOException {
        StoreConfig config = writeSome(10);
        var other =
                new StoreConfig(
                        "other", config.self(), config.peers(), config.dataFolder(), config.tls());
        assertRefused(other, "belongs to cluster");
    }

    @Test
    void noOtherUserMayEnterTheFolder() throws IOException {
        StoreConfig config = writeSome(1);
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(config.dataFolder())));

        Files.setPosixFilePermissions(
                config.dataFolder(), PosixFilePermissions.fromString("rwxr-xr-x"));
        var _ = DataFolder.open(config);
        assertEquals(
                "rwxr-x---",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(config.dataFolder())));
    }

    @Test
    void aFolderOfAnotherMemberIsRefused() throws IOException {
        StoreConfig config = writeSome(1);
        var address = config.peers().get(config.self());
        var other =
                new StoreConfig(
                        config.clusterId(),
                        "other",
                        Map.of("other", address),
                        config.dataFolder(),
                        config.tls());
        assertRefused(other, "member " + config.self());
    }

    @Test
    void aFolderWithSomebodysFilesIsRefusedAndLeftAsItWas() throws IOException {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 1)) {
            StoreConfig config = group.config(group.ids().getFirst());
            Files.createDirectories(config.dataFolder());
            Path file = Files.writeString(config.dataFolder().resolve("thesis.txt"), "mine");
            assertThrows(DataFolderException.class, () -> open(config));
            try (Stream<Path> files = Files.list(config.dataFolder())) {
                assertEquals(List.of(file), files.toList());
            }
        }
    }

    @Test
    void aFirstStartThatWasCutShortIsBegunAnew() throws IOException {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 1)) {
            StoreConfig config = group.config(group.ids().getFirst());
            Files.createDirectories(config.dataFolder());
            Files.writeString(config.dataFolder().resolve("member.new"), "x".repeat(500));
            group.openAll();
        }
    }

    @Test
    void aFolderOfANewerVersionIsRefused() throws IOException {
        StoreConfig config = writeSome(1);
        Path identity = config.dataFolder().resolve("member");
        Files.writeString(identity, Files.readString(identity).replaceFirst("[0-9]+", "999"));
        assertRefused(config, "this server is too old");
    }

    @Test
    void aDamagedStateFileIsRefused() throws IOException {
        StoreConfig config = writeSome(200);
        Path table = largest(config.dataFolder().resolve("state"), ".sst");
        flip(table, Files.size(table) / 3);
        assertRefused(config, table.getFileName().toString());
        truncate(table, Files.size(table) / 4);
        assertRefused(config, table.getFileName().toString());
    }

    @Test
    void aMissingStateFileIsRefused() throws IOException {
        StoreConfig config = writeSome(200);
        Files.delete(largest(config.dataFolder().resolve("state"), ".sst"));
        assertRefused(config, "replace this member");
    }

    @Test
    void aDamagedEntryOfTheRaftLogIsRefused() throws IOException {
        StoreConfig config = writeSome(200);
        Path log = largest(config.dataFolder().resolve("raft"), "");
        flip(log, 5_000);
        assertRefused(config, "raft log");
    }

    @Test
    void aDamagedFileThatSaysWhereTheStateIsIsRefused() throws IOException {
        for (String name : List.of("MANIFEST", "CURRENT")) {
            StoreConfig config = writeSome(50);
            Path file = named(config.dataFolder().resolve("state"), name);
            byte[] before = Files.readAllBytes(file);
            flip(file, before.length / 2);
            assertRefused(config, "damaged");
            Files.delete(file);
            assertRefused(config, "damaged");
            Files.write(file, before);
            open(config).close();
        }
    }

    /** RocksDB then opens an earlier moment, and the log brings back what came after. */
    @Test
    void aTornManifestLosesNothing() throws IOException {
        StoreConfig config = writeSome(50);
        Path file = named(config.dataFolder().resolve("state"), "MANIFEST");
        truncate(file, middleOfFlushRecord(file));
        try (var store = open(config)) {
            assertEquals(51, store.currentRevision().value());
        }
    }

    /**
     * The flush has the longest record. Those before it were synced when the database opened, so a
     * crash cannot tear them. Each begins with a checksum (4 bytes), a length (2) and a type (1).
     */
    private static long middleOfFlushRecord(Path manifest) throws IOException {
        var bytes = ByteBuffer.wrap(Files.readAllBytes(manifest)).order(ByteOrder.LITTLE_ENDIAN);
        int longest = 0;
        long middle = 0;
        int start = 0;
        while (start < bytes.limit()) {
            int size = 7 + Short.toUnsignedInt(bytes.getShort(start + 4));
            if (size > longest) {
                longest = size;
                middle = start + size / 2L;
            }
            start += size;
        }
        assertEquals(bytes.limit(), start);
        return middle;
    }

    @Test
    void aDamagedFileOfIdentityIsRefused() throws IOException {
        StoreConfig config = writeSome(1);
        Path file = config.dataFolder().resolve("member");
        truncate(file, 20);
        assertRefused(config, "damaged");
        truncate(file, 0);
        assertRefused(config, "damaged");
        Files.delete(file);
        assertRefused(config, "not a store's");
    }

    @Test
    void aDamagedVoteIsRefused() throws IOException {
        StoreConfig config = writeSome(1);
        Path file = named(config.dataFolder().resolve("raft"), "raft-meta");
        String right = Files.readString(file);
        Files.writeString(file, right.replaceAll("term=.*", "term=1x"));
        assertRefused(config, "no term");
        Files.writeString(file, right.replaceAll("votedFor=.*", "votedFor=somebody"));
        assertRefused(config, "not a member");
        Files.delete(file);
        assertRefused(config, "missing");
        Files.writeString(file, right);
        open(config).close();
    }

    @Test
    void aDamagedClosedFileOfTheLogIsRefused() throws IOException {
        StoreConfig config = writeLarge(StoreLimits.DEFAULT, 150);
        Path closed = named(config.dataFolder().resolve("raft"), "log_0-");
        String name = closed.getFileName().toString();
        flip(closed, 5_000_000);
        assertRefused(config, name);
        truncate(closed, 4_000_000);
        assertRefused(config, name);
        truncate(closed, 0);
        assertRefused(config, "entry 0 is missing");
    }

    @Test
    void aLogThatDoesNotReachTheStateIsRefused() throws IOException {
        StoreConfig config = writeSome(50);
        Path log = named(config.dataFolder().resolve("raft"), "log_inprogress");
        truncate(log, Files.size(log) / 2);
        assertRefused(config, "the state holds already");
        Files.delete(log);
        assertRefused(config, "the state holds already");
        DataFolder.deleteTree(config.dataFolder().resolve("raft"));
        assertRefused(config, "missing");
    }

    @Test
    void aLogOfFewLargeEntriesIsPurgedAndTheMemberStartsWithoutThem() throws IOException {
        StoreConfig config;
        try (var group =
                new TestGroup(folder, StoreLimits.DEFAULT.withSnapshotBytes(1 << 20), 1)
                        .openAll()) {
            config = group.config(group.ids().getFirst());
            Path log =
                    config.dataFolder()
                            .resolve("raft/" + PeerProtocol.groupId(config).getUuid() + "/current");
            var value = Bytes.wrap(new byte[200_000]);
            // More than a segment before the first checkpoint, and far fewer entries than Ratis
            // keeps.
            for (int i = 0; i < 80; i++) {
                group.open().getFirst().commit(Transaction.put(KEY, value));
            }
            await().atMost(Duration.ofSeconds(60))
                    .until(() ->
                            Stream.of(log.toFile().list())
                                    .noneMatch(name -> name.startsWith("log_0-")));
        }

        try (var store = open(config)) {
            assertEquals(81, store.currentRevision().value());
        }
    }

    @Test
    void aDamagedTableThatOnlyTheCheckpointHasIsRefused() throws IOException {
        StoreConfig config = writeLarge(StoreLimits.DEFAULT.withSnapshotEntries(50), 70);
        Path table = largest(config.dataFolder().resolve("raft"), ".sst");
        // A copy breaks the hard link to the state's file of the same name.
        Files.move(
                Files.copy(table, folder.resolve("copy")),
                table,
                StandardCopyOption.REPLACE_EXISTING);
        flip(table, Files.size(table) / 3);

        assertRefused(config, "the checkpoint in");
    }

    @Test
    void aDamagedCheckpointIsRefused() throws IOException {
        StoreConfig config = writeLarge(StoreLimits.DEFAULT.withSnapshotEntries(50), 120);
        Path raft = config.dataFolder().resolve("raft");
        Path checkpoint =
                sizes(raft).keySet().stream()
                        .filter(file -> file.toString().contains("checkpoint-"))
                        .map(Path::getParent)
                        .max(Comparator.comparing(Snapshots::entryOf))
                        .orElseThrow();
        Path manifest = named(checkpoint, "MANIFEST");
        byte[] whole = Files.readAllBytes(manifest);
        flip(manifest, 30);
        assertRefused(config, "checkpoint");
        Files.write(manifest, Arrays.copyOf(whole, whole.length * 2 / 3));
        assertRefused(config, "checkpoint");
    }

    @Test
    void anEntryThatWasBeingAppendedAtACrashIsCutOffAndAllBeforeItStays() throws IOException {
        StoreConfig config = writeSome(50);
        Path log = named(config.dataFolder().resolve("raft"), "log_inprogress");
        byte[] whole = Files.readAllBytes(log);
        // As after a crash: the next entry has begun, its end and the rest of the file are zeros.
        byte[] torn = Arrays.copyOf(whole, whole.length + 100_000);
        System.arraycopy(whole, whole.length - 1_060, torn, whole.length, 700);
        byte[] size = {(byte) 0xa0, 0x08};
        System.arraycopy(size, 0, torn, whole.length, size.length);
        Files.write(log, torn);
        try (var store = open(config)) {
            var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY));
            assertEquals(51, found.revision().value());
            store.commit(Transaction.put(KEY, Bytes.utf8("after")));
        }
        try (var store = open(config)) {
            assertEquals(52, store.currentRevision().value());
        }
    }

    @Test
    void aLostPageIsDamageInAnAcknowledgedEntryAndATornTailInTheNext() throws IOException {
        StoreConfig config = writeLarge(StoreLimits.DEFAULT, 3);
        DataFolder.deleteTree(config.dataFolder().resolve("state"));
        Path log = named(config.dataFolder().resolve("raft"), "log_inprogress");
        byte[] whole = Files.readAllBytes(log);
        int last = LogSegmentFileTest.startOfLast(whole);
        byte[] holed = whole.clone();
        Arrays.fill(holed, last + 8_192, last + 12_288, (byte) 0);
        Files.write(log, holed);
        assertRefused(config, "was synced up to");

        Files.write(log, whole);
        Files.write(log, Arrays.copyOfRange(holed, last, holed.length), StandardOpenOption.APPEND);
        try (var store = open(config)) {
            assertEquals(4, store.currentRevision().value());
        }
    }

    @Test
    void aManifestRecordThatLostASectorLosesNothing() throws IOException {
        StoreConfig config = writeSome(5);
        Path state = config.dataFolder().resolve("state");
        Path manifest = named(state, "MANIFEST");
        assertFalse(RocksManifest.isTorn(state));
        // The header of a record of 1,024 bytes, none of which reached the disk.
        byte[] header = {1, 2, 3, 4, 0, 4, 1};
        Files.write(manifest, Arrays.copyOf(header, 7 + 1_024), StandardOpenOption.APPEND);
        try (var store = open(config)) {
            assertEquals(6, store.currentRevision().value());
        }
    }

    @Test
    void aDamagedLastEntryIsNoTornEnd() throws IOException {
        StoreConfig config = writeSome(50);
        DataFolder.deleteTree(config.dataFolder().resolve("state"));
        Path log = named(config.dataFolder().resolve("raft"), "log_inprogress");
        byte[] whole = Files.readAllBytes(log);
        int last = LogSegmentFileTest.startOfLast(whole);
        for (int position : List.of(last, last + 1, last + 500, whole.length - 1)) {
            Files.write(log, whole);
            flip(log, position);
            assertRefused(config, "raft log");
        }
        Files.write(log, whole);
        open(config).close();
    }

    @Test
    void anAddressInUseIsOneClearSentence() throws IOException {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 1)) {
            StoreConfig config = group.config(group.ids().getFirst());
            var address = config.peers().get(config.self());
            try (var _ = new ServerSocket(address.getPort(), 1, address.getAddress())) {
                var refused = assertThrows(MemberStartException.class, () -> open(config));
                assertTrue(refused.getMessage().contains("in use"), refused.getMessage());
            }
        }
    }

    @Test
    void aFolderOnWhichAMemberRunsIsRefused() {
        StoreConfig config = writeSome(1);
        try (var _ = open(config)) {
            var refused = assertThrows(DataFolderException.class, () -> open(config));
            assertTrue(refused.getMessage().contains("a server runs on it"), refused::getMessage);
        }
    }

    @Test
    void aHealthyFolderOpensAgain() {
        StoreConfig config = writeSome(200);
        try (var store = open(config)) {
            var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY));
            assertFalse(found.entries().isEmpty());
            assertEquals(201, found.revision().value());
        }
    }

    private StoreConfig writeSome(int count) {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 1).openAll()) {
            RatisStore store = group.open().getFirst();
            byte[] value = new byte[1_000];
            var random = new Random(1);
            for (int i = 0; i < count; i++) {
                random.nextBytes(value);
                store.commit(Transaction.put(KEY, Bytes.wrap(value.clone())));
            }
            return group.config(group.ids().getFirst());
        }
    }

    /** More than one file of the log. */
    private StoreConfig writeLarge(StoreLimits limits, int count) {
        try (var group = new TestGroup(folder, limits, 1).openAll()) {
            RatisStore store = group.open().getFirst();
            byte[] value = new byte[100_000];
            new Random(1).nextBytes(value);
            for (int i = 0; i < count; i++) {
                store.commit(Transaction.put(Bytes.utf8("/" + i % 50), Bytes.wrap(value)));
            }
            return group.config(group.ids().getFirst());
        }
    }

    /** Also that no file was made, deleted or written, but for RocksDB's unpacked code. */
    private static void assertRefused(StoreConfig config, String why) throws IOException {
        Map<Path, FileTime> before = timesOfChange(config.dataFolder());
        var refused = assertThrows(DataFolderException.class, () -> open(config).close(), why);
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
        assertFalse(refused.getMessage().contains("\n"), refused.getMessage());
        assertEquals(before, timesOfChange(config.dataFolder()));
    }

    private static Map<Path, FileTime> timesOfChange(Path data) throws IOException {
        Map<Path, FileTime> times = new TreeMap<>();
        for (Path file : sizes(data).keySet()) {
            if (!file.startsWith(data.resolve("native"))) {
                times.put(data.relativize(file), Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private static void truncate(Path file, long size) throws IOException {
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(size);
        }
    }

    private static Path named(Path root, String prefix) throws IOException {
        return sizes(root).keySet().stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    private static RatisStore open(StoreConfig config) {
        return RatisStore.open(config, new MetricRegistry());
    }

    private static void flip(Path file, long position) throws IOException {
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int old = bytes.read();
            bytes.seek(position);
            bytes.write(old ^ 0x55);
        }
    }

    private static Path largest(Path root, String suffix) throws IOException {
        return sizes(root).entrySet().stream()
                .filter(file -> file.getKey().toString().endsWith(suffix))
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    private static Map<Path, Long> sizes(Path root) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sizes.put(file, Files.size(file));
            }
        }
        return sizes;
    }
}
