package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.Bytes;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Uploads to a directory, and restores from it. */
final class OffSiteTest {
    private static final RestoreTarget LATEST = new RestoreTarget.Latest();

    @TempDir Path root;
    private Path offSite;

    @BeforeEach
    void createTheDirectory() throws IOException {
        offSite = Files.createDirectory(root.resolve("off site"));
    }

    private TestArchive server(String... settings) throws IOException {
        return server("a", new InMemoryStore(), settings);
    }

    private TestArchive server(String name, Store store, String... settings) throws IOException {
        return new TestArchive(
                        root.resolve(name),
                        store,
                        Stream.concat(
                                        Stream.of(
                                                "--archive-url=" + offSite,
                                                "--archive-upload-interval=250ms"),
                                        Stream.of(settings))
                                .toArray(String[]::new))
                .start();
    }

    private Revision upload(TestArchive server, String key, String value)
            throws IOException, InterruptedException {
        Revision revision = server.put(key, value);
        var _ = server.archive.history().spans();
        TestArchive.await(() -> uploaded() >= revision.value());
        return revision;
    }

    private long uploaded() throws IOException {
        try {
            return ArchiveSource.stretches(new ArchiveUrl.Directory(offSite)).stream()
                    .mapToLong(ArchiveSource.Stretch::lastRevision)
                    .max()
                    .orElse(0);
        } catch (ConfigException _) {
            return 0;
        }
    }

    private List<Path> files(String prefix) throws IOException {
        return TestArchive.files(TestArchive.files(offSite, "trireme-").getFirst(), prefix);
    }

    private Map<String, String> restore(Path archive, Path key, RestoreTarget point)
            throws IOException {
        var values = new TreeMap<String, String>();
        try (var source = ArchiveSource.open(new ArchiveUrl.Directory(archive), _ -> {})) {
            Path backup =
                    new Replay(
                                    source,
                                    RecoveryKeys.read(List.of(key)),
                                    Files.createTempDirectory(root, "work"),
                                    _ -> {})
                            .to(point);
            BackupReader.read(
                    backup,
                    (FullBackup.Keys)
                            entry -> values.put(entry.key().toUtf8(), entry.value().toUtf8()));
        }
        return values;
    }

    private String restoredValue(TestArchive server, RestoreTarget point) throws IOException {
        return restore(offSite, server.recoveryKey(), point).get("/k");
    }

    private void assertRefused(
            Class<? extends Exception> type,
            TestArchive server,
            RestoreTarget point,
            String... parts) {
        String message = assertThrows(type, () -> restoredValue(server, point)).getMessage();
        Stream.of(parts).forEach(part -> assertTrue(message.contains(part), message));
    }

    @Test
    void restoreStopsAtEachKindOfDamageAndNamesTheNearestPoint()
            throws IOException, InterruptedException {
        try (var server = server()) {
            Revision first = upload(server, "/k", "first");
            Instant between = server.clock.instant();
            server.ahead = Duration.ofMinutes(1);
            upload(server, "/k", "second");
            Revision last = upload(server, "/k", "third");
            server.stop();
            String nearest = "--to-revision " + first;

            assertEquals("third", restoredValue(server, LATEST));
            assertEquals("first", restoredValue(server, new RestoreTarget.AtTime(between)));
            assertRefused(
                    ConfigException.class,
                    server,
                    new RestoreTarget.AtTime(Instant.EPOCH),
                    "begins later",
                    "--to-revision 1");
            assertRefused(
                    ConfigException.class,
                    server,
                    new RestoreTarget.AtTime(between.plusSeconds(3600)),
                    "ends earlier",
                    "--to-revision " + last);
            Path otherKey = Files.writeString(root.resolve("other.key"), "B".repeat(42) + "A=");
            assertTrue(
                    assertThrows(ConfigException.class, () -> restore(offSite, otherKey, LATEST))
                            .getMessage()
                            .contains("another recovery key"));

            Path middle = files("changes-").reversed().get(1);
            byte[] whole = Files.readAllBytes(middle);
            Files.write(middle, Arrays.copyOf(whole, whole.length - 1));
            assertRefused(DamagedFileException.class, server, LATEST, "is cut or altered", nearest);
            whole[whole.length / 2] ^= 1;
            Files.write(middle, whole);
            assertRefused(DamagedFileException.class, server, LATEST, "is cut or altered", nearest);
            Files.copy(files("changes-").getLast(), middle, StandardCopyOption.REPLACE_EXISTING);
            assertRefused(DamagedFileException.class, server, LATEST, "is cut or altered", nearest);
            Files.delete(middle);
            assertRefused(ConfigException.class, server, LATEST, "changes are missing", nearest);
            assertEquals(
                    "first", restoredValue(server, new RestoreTarget.AtRevision(first.value())));
        }
    }

    @Test
    void outageIsReportedAndCaughtUpWithoutAGap() throws IOException, InterruptedException {
        try (var server = server()) {
            upload(server, "/k", "before");
            Path away = Files.move(offSite, root.resolve("away"));
            Revision during = server.put("/k", "during");
            TestArchive.await(() ->
                    server.archive
                            .status()
                            .warnings("a", server.clock.instant())
                            .toString()
                            .contains("there is no directory"));
            Files.move(away, offSite);

            upload(server, "/k", "after");

            assertEquals(
                    "during", restoredValue(server, new RestoreTarget.AtRevision(during.value())));
        }
    }

    @Test
    void lostSegmentOfTheUploaderStartsANewChainAndTheGapIsReported()
            throws IOException, InterruptedException {
        try (var server = server()) {
            upload(server, "/k", "before");
            Path away = Files.move(offSite, root.resolve("away"));
            server.put("/k", "lost");
            server.values("/k");
            server.stop();
            server.start();
            Files.write(TestArchive.files(server.directory(), "changes-").getLast(), new byte[9]);
            Files.move(away, offSite);

            upload(server, "/k", "after");

            assertEquals("after", restoredValue(server, LATEST));
            TestArchive.await(() ->
                    server.archive
                            .status()
                            .warnings("a", server.clock.instant())
                            .toString()
                            .contains("has a gap"));
        }
    }

    @Test
    void archiveLeadsOnlyTheBackupsThatLackItsChanges() throws IOException, InterruptedException {
        var url = new ArchiveUrl.Directory(offSite);
        try (var server = server()) {
            upload(server, "/k", "old");
            Path old = backup(server, "old");
            Revision missed = upload(server, "/k", "new");
            server.stop();

            assertTrue(OffSiteLead.find(url, old).orElseThrow().revision() >= missed.value());
            assertEquals(Optional.empty(), OffSiteLead.find(url, backup(server, "new")));
        }
    }

    private Path backup(TestArchive server, String name) throws IOException {
        try (var backup = server.store.backup()) {
            return Files.write(root.resolve(name), backup.content().readAllBytes());
        }
    }

    @Test
    void purgeLeavesNothingOlderHereOrOffSite() throws IOException, InterruptedException {
        try (var server = server()) {
            Revision old = upload(server, "/k", "old");
            server.put("/k", "new");

            long floor = server.archive.purge().value();
            TestArchive.await(() ->
                    ArchiveStatus.pendingPurge(Map.of("a", server.archive.status()), floor)
                            .isEmpty());

            assertEquals(List.of(), server.values("/k"));
            assertEquals("new", restoredValue(server, LATEST));
            assertRefused(
                    ConfigException.class,
                    server,
                    new RestoreTarget.AtRevision(old.value()),
                    "begins later");
            try (var source = ArchiveSource.open(new ArchiveUrl.Directory(offSite), _ -> {})) {
                assertEquals(
                        List.of(),
                        source.catalog(0).files().stream()
                                .filter(Catalog.purgedBy(floor))
                                .toList());
            }
        }
    }

    @Test
    void rehearsalFindsADamagedFileAndAFullBackupReplacesIt()
            throws IOException, InterruptedException {
        try (var server = server("--archive-rehearsal-interval=1h")) {
            upload(server, "/k", "value");
            Files.write(files("full-").getFirst(), new byte[100]);

            server.ahead = Duration.ofMinutes(31);
            TestArchive.await(() ->
                    server.archive.status().rehearsed().isPresent() && files("full-").size() == 2);

            assertTrue(
                    server.archive
                            .status()
                            .offSite()
                            .orElseThrow()
                            .rehearsalProblem()
                            .contains("is damaged"));
            assertEquals("value", restoredValue(server, LATEST));
            upload(server, "/k", "later");
            server.ahead = Duration.ofMinutes(62);
            TestArchive.await(
                    () -> server.archive.status().offSite().orElseThrow().rehearsed().isPresent());
        }
    }

    private static Continuity continuity(TestArchive server) {
        var files = new LocalArchive(server.directory(), 1 << 20);
        return new Continuity(
                new Timeline(server.store, server.config.clusterId()),
                files,
                new Sealer(server.config, files, server.clock));
    }

    private UploaderClaim claim(TestArchive server) throws IOException {
        return UploaderClaim.take(
                        "a", new ArchiveUrl.Directory(offSite), continuity(server), Instant.EPOCH)
                .orElseThrow();
    }

    @Test
    void claimFencesItsPredecessorAndNamesANewDirectoryForANewCluster() throws IOException {
        try (var store = new InMemoryStore();
                var server = new TestArchive(root.resolve("a"), store).start();
                var restored =
                        new TestArchive(root.resolve("b"), store, "--cluster-id=other").start()) {
            var first = claim(server);
            var second = claim(server);
            assertEquals(first.directory(), second.directory());
            try (var stale =
                    new OffSite(
                            continuity(server),
                            first,
                            new ArchiveUrl.Directory(offSite),
                            Storage::open)) {
                var file = new ArchiveFile(ArchiveFile.Kind.FULL, 1, 1, Instant.EPOCH, 0);
                assertThrows(
                        StoreException.Unavailable.class,
                        () ->
                                stale.upload(
                                        file,
                                        RecoveryKey.generate(),
                                        InputStream::nullInputStream));
            }
            assertEquals(List.of(), TestArchive.files(offSite, ""));
            assertNotEquals(first.directory(), claim(restored).directory());
        }
    }

    @Test
    void sealedFileOfAnyLengthComesBackAndCannotBeCutBetweenChunks() throws IOException {
        var key = RecoveryKey.read(Files.writeString(root.resolve("key"), "A".repeat(43) + "="));
        for (int size : new int[] {0, 1, 65_535, 65_536, 65_537, 131_072}) {
            byte[] plain = new byte[size];
            byte[] sealed =
                    SealedFile.seal(new ByteArrayInputStream(plain), "name", key).readAllBytes();
            assertEquals(SealedFile.sizeBytes(size), sealed.length);
            assertArrayEquals(
                    plain,
                    SealedFile.unseal(
                                    new ByteArrayInputStream(sealed), "name", RecoveryKeys.of(key))
                            .readAllBytes());
            var cut = new ByteArrayInputStream(sealed, 0, sealed.length - size % 65_536 - 28);
            assertThrows(
                    DamagedFileException.class,
                    () -> SealedFile.unseal(cut, "name", RecoveryKeys.of(key)).readAllBytes());
        }
    }

    @Test
    void restoreHasNewLeasesAndIsTheSameFileEachTimeAlsoInSeveralPasses() throws IOException {
        try (var server = new TestArchive(root.resolve("a")).start()) {
            var lease = new LeaseId(-7);
            server.store.leases().grant(lease, 90);
            server.store.commit(
                    new Transaction(
                            List.of(),
                            List.of(
                                    new Operation.Put(
                                            Bytes.utf8("/leased"),
                                            Bytes.EMPTY,
                                            PutOptions.leased(lease))),
                            List.of()));
            server.values("/k");
            // Each restart ends a segment.
            server.stop();
            server.start().delete("/leased");
            Revision leased =
                    server.store
                            .commit(
                                    new Transaction(
                                            List.of(),
                                            List.of(
                                                    new Operation.Put(
                                                            Bytes.utf8("/k"),
                                                            Bytes.EMPTY,
                                                            PutOptions.leased(lease))),
                                            List.of()))
                            .revision();
            server.put("/later", "");
            server.values("/k");

            var backups = new ArrayList<BackupSummary>();
            try (var source =
                    ArchiveSource.open(new ArchiveUrl.Directory(server.directory()), _ -> {})) {
                Catalog.Chain chain = source.catalog(0).chains().getFirst();
                server.stop();
                server.start();
                for (int keysMax : new int[] {0, ChainReplay.KEYS_MAX}) {
                    Path work = Files.createTempDirectory(root, "work");
                    new ChainReplay(source, RecoveryKeys.NONE, work, _ -> {}, keysMax)
                            .write(chain, leased.value(), work.resolve("backup"));
                    backups.add(BackupReader.verify(work.resolve("backup")));
                }
            }
            assertEquals(backups.getFirst(), backups.getLast());
            assertEquals(
                    List.of(1L, 1L, leased.value()),
                    List.of(
                            backups.getFirst().keys(),
                            backups.getFirst().leases(),
                            backups.getFirst().revision().value()));
        }
    }

    @Test
    void firstFormatStillRestores() throws IOException {
        Path key = Files.writeString(root.resolve("key"), "A".repeat(43) + "=");
        Path fixture = Path.of("src/test/resources/formats/archive-1");
        assertEquals("third", restore(fixture, key, LATEST).get("/k"));
    }
}
