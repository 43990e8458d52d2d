package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.EncryptionKey;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.FullCopies;
import io.trireme.protection.encryption.Rotations;
import io.trireme.store.Backup;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import jdk.jfr.consumer.RecordingStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

final class LocalArchiveTest {
    @TempDir Path directory;

    @Test
    void stateAtEveryRevisionEqualsTheStores() throws IOException {
        try (var server = new TestArchive(directory)) {
            server.put("/k/3", "before the archive");
            server.start();
            var random = new Random(1);
            var revisions = new ArrayList<Revision>();
            for (int i = 0; i < 100; i++) {
                String key = "/k/" + random.nextInt(20);
                revisions.add(
                        random.nextInt(4) == 0
                                ? server.delete(key)
                                : server.put(key, "v".repeat(random.nextInt(20_000))));
            }
            for (Revision revision : revisions) {
                for (KeyRange keys : List.of(Follower.ALL, KeyRange.prefix(Bytes.utf8("/k/1")))) {
                    var state = new ArrayList<KeyValue>();
                    server.archive.history().state(keys, revision, state::add);
                    assertEquals(server.stored(keys, revision), state);
                }
            }
            assertThrows(
                    IllegalArgumentException.class,
                    () ->
                            server.archive
                                    .history()
                                    .state(Follower.ALL, Revision.INITIAL, _ -> true));
        }
    }

    @Test
    void backlogOfLargeValuesIsCutIntoBlocks() throws IOException {
        try (var server = new TestArchive(directory).start()) {
            server.values("/k");
            server.stop();
            var values = new ArrayList<String>();
            for (int i = 0; i < 16; i++) {
                values.add(i + "v".repeat(300 << 10));
                server.put("/k", values.getLast());
            }

            assertEquals(values, server.start().values("/k"));

            server.stop();
            Path path = TestArchive.files(server.directory(), "open-").getFirst();
            var counts = new ArrayList<Integer>();
            try (var reader =
                    new SegmentReader(path, SegmentReader.findWhole(path).orElseThrow())) {
                while (reader.next()) {
                    counts.add(reader.changes(KeyRange.single(Bytes.utf8("/k"))).size());
                }
            }
            assertEquals(values.size(), Collections.frequency(counts, 1));
        }
    }

    @Test
    void purgeReplacesTheScheduledBackupsOnceAndNamesWhatItKeeps() throws Exception {
        try (var server = new TestArchive(directory).start()) {
            Path old = server.backups.takeNow();
            Path former =
                    Files.copy(
                            old,
                            old.resolveSibling("trireme-memory-00000000-20200101T000000Z.backup"));
            Path others =
                    Files.copy(
                            old,
                            old.resolveSibling(
                                    "trireme-memory-2-00000000-20200101T000000Z.backup"));
            Path store =
                    Files.createDirectory(server.config.dataDir().resolve("before-recovery-1"));

            long floor = server.archive.purge().value();
            TestArchive.await(() -> server.archive.status().purged() >= floor);

            var backups = new BackupDirectory(server.config);
            List<Path> left = backups.all().stream().map(BackupDirectory.Entry::file).toList();
            assertEquals(Set.of(former, others), Set.copyOf(left.subList(0, left.size() - 1)));
            assertEquals(floor, BackupReader.verify(left.getLast()).revision().value());
            assertEquals(
                    List.of(former.toString(), store.toString()),
                    server.archive.status().formerArchives());

            server.stop();
            server.start();
            TestArchive.await(() -> server.archive.status().purged() >= floor);
            assertEquals(left.getLast(), backups.all().getLast().file());
        }
    }

    @Test
    void purgeOfRelease040KeepsTheScheduledBackups() throws Exception {
        try (var server = new TestArchive(directory).start()) {
            Path old = server.backups.takeNow();

            long floor = server.put("/trireme/archive/purge", "").value();
            TestArchive.await(() -> server.archive.status().purged() >= floor);

            assertTrue(Files.exists(old));
        }
    }

    @Test
    void renewalsOfALeaseAreLeftOut() throws IOException {
        try (var server = new TestArchive(directory).start()) {
            String key = "/registry/coordination.k8s.io/leases/kube-system/x";
            String lease = "{\"spec\":{\"holderIdentity\":\"%s\",\"renewTime\":\"%d\"}}";
            server.put(key, lease.formatted("a", 1));
            server.put(key, lease.formatted("a", 2));
            server.put(key, lease.formatted("b", 3));
            server.put(key, lease.formatted("b", 4));
            server.delete(key);
            assertEquals(
                    List.of(lease.formatted("a", 1), lease.formatted("b", 3), "-"),
                    server.values(key));
        }
    }

    @Test
    void tornTailIsReadFromTheStoreAgain() throws IOException {
        try (var server = new TestArchive(directory).start()) {
            server.put("/k", "1");
            server.values("/k");
            server.put("/k", "2");
            server.values("/k");
            server.stop();
            Path segment = TestArchive.files(server.directory(), "open-").getFirst();
            byte[] bytes = Files.readAllBytes(segment);
            Arrays.fill(bytes, bytes.length - 5, bytes.length, (byte) 0);
            Files.write(segment, bytes);
            server.put("/k", "3");

            server.start();

            assertEquals(List.of("1", "2", "3"), server.values("/k"));
            assertEquals(1, server.archive.history().spans().size());
        }
    }

    @Test
    void changesAreSyncedOnceTheStoreHasCompactedThem() throws IOException, InterruptedException {
        try (var server = new TestArchive(directory).start();
                var recording = new RecordingStream()) {
            var synced = new CopyOnWriteArrayList<String>();
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.onEvent("jdk.FileForce", event -> synced.add(event.getString("path")));
            recording.startAsync();
            server.put("/k", "1");
            Revision floor = server.put("/k", "2");
            assertEquals(List.of("1", "2"), server.values("/k"));

            server.store.compact(floor);

            TestArchive.await(() -> synced.contains(server.directory().toString()));
        }
    }

    @Test
    void compactionThatOutranTheArchiveStartsANewChain() throws IOException {
        try (var server = new TestArchive(directory).start()) {
            Revision kept = server.put("/k", "1");
            server.values("/k");
            server.stop();
            server.put("/k", "missed");
            server.put("/k", "missed too");
            Revision floor = server.put("/k", "2");
            server.store.compact(floor);

            server.start().put("/k", "3");

            assertEquals(List.of("1", "3"), server.values("/k"));
            var spans = server.archive.history().spans();
            assertEquals(2, spans.size());
            assertEquals(kept, spans.getFirst().last());
            assertEquals(floor, spans.getLast().first());
        }
    }

    @Test
    void waitForAStartingStoreDoesNotDelayTheNewChain() throws IOException {
        var store = new SlowStore();
        try (var server = new TestArchive(directory, store).start()) {
            server.stop();
            server.put("/k", "missed");
            server.put("/k", "missed too");
            store.compact(server.put("/k", "1"));
            store.slow.set(true);

            server.start().put("/k", "2");

            assertEquals(List.of("2"), server.values("/k"));
        }
    }

    @Test
    void longPauseBetweenFullBackupsIsReported() throws IOException, InterruptedException {
        var store =
                new SlowStore() {
                    @Override
                    public Backup backup() {
                        delay();
                        return super.backup();
                    }
                };
        try (var server = new TestArchive(directory, store).start()) {
            var _ = server.archive.purge();

            TestArchive.await(() -> server.warnings().contains("needs another full backup"));
        }
    }

    /** Delays the archive's next read of the revision, as a member that replays its log does. */
    private static class SlowStore extends ForwardingStore {
        final AtomicBoolean slow = new AtomicBoolean();

        static void delay() {
            new CompletableFuture<>().completeOnTimeout(true, 5, TimeUnit.SECONDS).join();
        }

        SlowStore() {
            super(new InMemoryStore());
        }

        @Override
        public Revision currentRevision() {
            if (Thread.currentThread().getName().equals("archive") && slow.getAndSet(false)) {
                delay();
            }
            return super.currentRevision();
        }
    }

    @Test
    void archiveOfAnEmptiedStoreIsSetAside() throws IOException {
        try (var old = new TestArchive(directory).start()) {
            old.put("/k", "old");
            old.values("/k");
        }
        try (var server = new TestArchive(directory).start()) {
            server.put("/k", "new");
            assertEquals(List.of("new"), server.values("/k"));
            assertEquals(2, TestArchive.files(server.directory().getParent(), "").size());
        }
    }

    @Test
    void retiredKeysStillDecryptAfterARestart() throws IOException, InterruptedException {
        var store = new InMemoryStore();
        EncryptionKey.addAll(
                EncryptionKey.file(Files.createDirectories(directory.resolve("pki"))),
                List.of(EncryptionKey.generate()));
        Bytes key = Bytes.utf8("/registry/core/secrets/default/s");
        try (var server = new TestArchive(directory, store)) {
            server.encryption.start();
            server.encryption.store().commit(Transaction.put(key, Bytes.utf8("{\"a\":1}")));
            TestArchive.await(
                    () -> server.isStored("/trireme/encryption/keyring", "CLEAN|ERASING"));
            server.start();
            server.encryption.store().commit(Transaction.put(key, Bytes.utf8("{\"a\":2}")));
            server.delete(key.toUtf8());
            Rotations.begin(server.encryption);
            TestArchive.await(() ->
                    server.isStored("/trireme/encryption/keyring", "\"generation\":2.*ERASING"));
        }
        try (var server = new TestArchive(directory, store).start()) {
            assertEquals(List.of("{\"a\":2}", "-"), server.values(key.toUtf8()));
        }
    }

    @Test
    void turningEncryptionOnPurgesThePlaintext() throws IOException, InterruptedException {
        EncryptionKey.addAll(
                EncryptionKey.file(Files.createDirectories(directory.resolve("pki"))),
                List.of(EncryptionKey.generate()));
        String key = "/registry/core/secrets/default/s";
        try (var server = new TestArchive(directory).start()) {
            long plain = server.put(key, "{\"a\":1}").value();
            assertEquals(List.of("{\"a\":1}"), server.values(key));

            server.encryption.start();

            TestArchive.await(() -> server.archive.status().purged() > plain);
            assertEquals(List.of(), server.values(key));
        }
    }

    @Test
    void shortDiskPausesTheArchiveUntilThereIsRoom() throws IOException, InterruptedException {
        try (var server = new TestArchive(directory).start()) {
            server.freeBytes = 1 << 20;
            TestArchive.await(() -> server.archive.status().problem().contains("is short"));
            server.put("/k", "meanwhile");
            server.freeBytes = 1L << 40;
            assertEquals(List.of("meanwhile"), server.values("/k"));
        }
    }

    @Test
    void sizeLimitDropsTheOldestChanges() throws IOException, InterruptedException {
        try (var server = new TestArchive(directory, "--archive-max-bytes=1048576").start()) {
            var random = new Random(2);
            byte[] value = new byte[50_000];
            for (int i = 0; i < 50; i++) {
                random.nextBytes(value);
                server.put("/k", Base64.getEncoder().encodeToString(value));
            }
            TestArchive.await(() ->
                    server.archive.history().spans().getFirst().first().isAfter(Revision.INITIAL)
                            && server.archive.status().sizeBytes() <= 1 << 20);
        }
    }

    @Test
    void growthAloneNeedsNoFullBackupUntilTheLimitIsNear() throws IOException {
        try (var server = new TestArchive(directory, "--archive-max-bytes=1048576").start()) {
            server.stop();
            var files = new LocalArchive(server.directory(), 1 << 20);
            files.recover();
            var fulls =
                    new FullBackups(
                            new FullCopies(server.config, server.store, _ -> server.freeBytes),
                            files,
                            server.clock);
            for (int i = 1; i <= 8; i++) {
                assertFalse(fulls.isDue());
                archiveNewKey(server, files, i);
            }
            assertTrue(fulls.isDue());
            files.close();
        }
    }

    @Test
    void fullBackupMayBeSlightlyLargerThanHalfOfTheLimit() throws Exception {
        try (var server = new TestArchive(directory, "--archive-max-bytes=1200000").start()) {
            server.stop();
            var files = new LocalArchive(server.directory(), 1_200_000);
            files.recover();
            var fulls =
                    new FullBackups(
                            new FullCopies(server.config, server.store, _ -> server.freeBytes),
                            files,
                            server.clock);
            for (int i = 1; i <= 6; i++) {
                archiveNewKey(server, files, i);
            }
            assertTrue(fulls.take((_, time) -> time).sizeBytes() > 600_000);

            archiveNewKey(server, files, 7);
            archiveNewKey(server, files, 8);
            var failure = assertThrows(IOException.class, () -> fulls.take((_, time) -> time));
            assertTrue(failure.getMessage().contains("set archive-max-bytes"), failure::getMessage);
            files.close();
        }
    }

    /** Adds 100,000 random bytes, and reads them back. */
    private static void archiveNewKey(TestArchive server, LocalArchive files, int number)
            throws IOException {
        byte[] value = new byte[100_000];
        new Random(number).nextBytes(value);
        Bytes key = Bytes.utf8("/k" + number);
        Revision revision = server.store.commit(Transaction.put(key, Bytes.wrap(value))).revision();
        Instant time = Instant.ofEpochMilli(server.clock.millis());
        var entry = server.stored(KeyRange.single(key), revision).stream().findFirst();
        var changes =
                List.of(
                        new ArchivedChange(
                                new ChangeHistory.Change(key, revision, time, entry), 0));
        files.append(
                files.catalog().lastRevision(),
                revision.value(),
                time,
                SegmentReader.FORMAT_1,
                changes);
        try (var reader = files.read(files.catalog().findLastSegment().orElseThrow())) {
            var read = new ArrayList<ArchivedChange>();
            while (reader.next()) {
                read.addAll(reader.changes(KeyRange.single(key)));
            }
            assertEquals(changes, read);
        }
    }

    @Test
    void oldChainsExpire() throws IOException, InterruptedException {
        try (var server = new TestArchive(directory, "--archive-retention=150s").start()) {
            for (int minutes = 1; minutes <= 5; minutes++) {
                server.ahead = Duration.ofMinutes(minutes);
                String full = "full-%019d".formatted(server.put("/k", "at " + minutes).value());
                server.values("/k");
                TestArchive.await(() -> !TestArchive.files(server.directory(), full).isEmpty());
            }
            TestArchive.await(() -> TestArchive.files(server.directory(), "full-").size() == 4);
            assertEquals(List.of("at 3", "at 4", "at 5"), server.values("/k"));
        }
    }
}
