package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.Store;
import io.trireme.store.StoreHistory;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Machines are reverted, cloned and emptied, and no archive mixes two histories. */
final class ForkTest {
    private final TestSite site;
    private final RecordingStore store = new RecordingStore();

    ForkTest(@TempDir Path root) {
        site = new TestSite(root);
    }

    /** A store whose present state can be copied, as by a snapshot of its machine. */
    private static final class RecordingStore extends ForwardingStore {
        private final List<Transaction> log = new ArrayList<>();

        RecordingStore() {
            super(new InMemoryStore());
        }

        @Override
        public synchronized TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
            log.add(transaction);
            return super.commit(transaction, space);
        }

        @Override
        public TransactionOutcome commitOverQuota(Transaction transaction) {
            return commit(transaction);
        }

        synchronized Store snapshot() {
            var copy = new InMemoryStore();
            log.forEach(copy::commit);
            return copy;
        }
    }

    private List<Path> directories() throws IOException {
        return TestArchive.files(site.directory(), "trireme-");
    }

    private Map<String, String> restore(Path archive, TestArchive server) throws IOException {
        return TestSite.values(site.replay(archive, TestSite.LATEST, server.key()));
    }

    @ParameterizedTest
    @CsvSource({"0, is older than its archive", "20, has other changes than its archive"})
    void revertedStoreStartsNewArchivesThatARestorePrefers(int writesBeforeTheCheck, String reason)
            throws IOException, InterruptedException {
        Store snapshot;
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "common");
            snapshot = store.snapshot();
            server.put("/abandoned", "");
            TestSite.upload(server, "abandoned");
        }
        Path former = directories().getFirst();

        try (var server = site.server("a", snapshot)) {
            for (int i = 0; i < writesBeforeTheCheck; i++) {
                server.put("/filler", "" + i);
            }
            TestSite.upload(server.start(), "acknowledged");

            for (Path parent : List.of(site.directory(), server.directory().getParent())) {
                assertEquals("acknowledged", restore(parent, server).get("/k"));
                assertFalse(restore(parent, server).containsKey("/abandoned"));
            }
            assertEquals("abandoned", restore(former, server).get("/k"));
            TestSite.assertContains("the off-site archive is a new one", server.warnings());
            TestSite.assertContains("the archive of memory is a new one", server.warnings());
            TestSite.assertContains(reason, server.warnings());

            long floor = server.archive.purge().value();
            TestArchive.await(() ->
                    ArchiveStatus.pendingPurge(Map.of("a", server.archive.status()), floor)
                            .isEmpty());
            List<String> kept = server.archive.status().formerArchives();
            assertEquals(2, kept.size(), kept::toString);
            for (String archive : kept) {
                assertEquals("abandoned", restore(Path.of(archive), server).get("/k"));
            }
        }
    }

    @Test
    void revertToBeforeTheFirstUploadIsReportedAfterAnOutageOfTheDirectory()
            throws IOException, InterruptedException {
        Store snapshot;
        try (var server = site.server("a", store)) {
            server.put("/k", "common");
            snapshot = store.snapshot();
            TestSite.upload(server.start(), "abandoned");
        }

        try (var server = site.server("b", snapshot)) {
            Path away = Files.move(site.directory(), site.root().resolve("away"));
            server.start();
            TestArchive.await(() -> server.warnings().contains("there is no directory"));
            Files.move(away, site.directory());
            TestSite.upload(server, "acknowledged");

            TestSite.assertContains("the off-site archive is a new one", server.warnings());
        }
    }

    @Test
    void archiveWithoutAFullBackupIsSucceededOnlyByLaterOnes()
            throws IOException, InterruptedException {
        abandonBeforeTheFirstFullBackup("earlier");
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "complete");
            assertEquals("complete", site.restore(TestSite.LATEST, server.key()));

            abandonBeforeTheFirstFullBackup("later");
            TestSite.assertContains(
                    "none succeeds all others", site.refusal(TestSite.LATEST, server.key()));
        }
    }

    @Test
    void successorWithoutAFullBackupIsNotPassedOverBecauseItsClockIsBehind()
            throws IOException, InterruptedException {
        Store snapshot;
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "common");
            snapshot = store.snapshot();
            TestSite.upload(server, "abandoned");
        }
        try (var server = site.server("a", snapshot)) {
            server.ahead = Duration.ofHours(-1);
            server.start();
            TestArchive.await(() ->
                    directories().size() == 2
                            && !TestArchive.files(directories().getFirst(), "full-").isEmpty());
            server.stop();
            for (String prefix : List.of("full-", "changes-")) {
                for (Path file : TestArchive.files(directories().getFirst(), prefix)) {
                    Files.delete(file);
                }
            }

            TestSite.assertContains(
                    "none succeeds all others", site.refusal(TestSite.LATEST, server.key()));
        }
    }

    private void abandonBeforeTheFirstFullBackup(String name)
            throws IOException, InterruptedException {
        var other = new TestSite(site.root().resolve(name));
        try (var server = other.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, name);
        }
        Path directory = TestArchive.files(other.directory(), "trireme-").getFirst();
        copyNew(
                directory,
                site.directory().resolve(directory.getFileName()),
                "origin|key-|secrets-|link-");
    }

    @Test
    void cloneLeavesItsOriginalsDirectoryAloneAndARestoreListsBoth()
            throws IOException, InterruptedException {
        try (var original = site.server("a", store).start()) {
            TestSite.upload(original, "common");
            Store snapshot = store.snapshot();
            TestSite.upload(original, "original");
            Path directory = directories().getFirst();
            List<Path> before = TestArchive.files(directory, "");

            try (var clone = site.server("b", snapshot).start()) {
                TestSite.upload(clone, "clone");
            }

            assertEquals(before, TestArchive.files(directory, ""));
            TestSite.upload(original, "lives on");
            assertEquals("", original.warnings());
            String refusal = site.refusal(TestSite.LATEST, original.key());
            TestSite.assertContains(directory + "\n    ends at ", refusal);
            TestSite.assertContains("reverted or cloned", refusal);
        }
    }

    /** This is also what a machine finds when it resumes from a snapshot with memory. */
    @Test
    void uploaderThatStillHoldsItsClaimNoticesAnotherWriter()
            throws IOException, InterruptedException {
        try (var paused = site.server("a", store).start()) {
            TestSite.upload(paused, "common");
            try (var other = site.server("b", store.snapshot()).start()) {
                TestSite.upload(other, "other");
            }
            assertEquals(1, directories().size());
            Path directory = directories().getFirst();
            List<Path> before = TestArchive.files(directory, "");

            TestSite.upload(paused, "resumed");

            assertEquals(before, TestArchive.files(directory, ""));
            assertEquals("resumed", site.restore(TestSite.LATEST, paused.key()));
        }
    }

    @Test
    void restoredClusterSucceedsItsAncestorButAnEmptyOneDoesNot()
            throws IOException, InterruptedException {
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "ancestor");
        }
        try (var server = site.server("b", store.snapshot(), "--cluster-id=restored").start()) {
            TestSite.upload(server, "restored");
            assertEquals("restored", site.restore(TestSite.LATEST, server.key()));
            assertEquals("", server.warnings());
        }
        try (var server = site.server("c", new InMemoryStore()).start()) {
            TestSite.upload(server, "empty");
            TestSite.assertContains(
                    "archives of 3 clusters", site.refusal(TestSite.LATEST, server.key()));
        }
    }

    /** The clone has checked the directory, and its files arrive after the original's next ones. */
    @ParameterizedTest
    @CsvSource({"changes-, true", "full-|link-, false"})
    void delayedUploadOfACloneIsNotSplicedIntoARestore(String delayed, boolean withOwnArchive)
            throws IOException, InterruptedException {
        var copy = new TestSite(site.root().resolve("copy"));
        try (var original = site.server("a", store).start()) {
            TestSite.upload(original, "common");
            Path directory = directories().getFirst();
            Path inFlight = copy.directory().resolve(directory.getFileName());
            copyNew(directory, inFlight, "");
            try (var clone = copy.server("a", store.snapshot())) {
                if (withOwnArchive) {
                    copyNew(original.directory(), clone.directory(), "");
                }
                clone.put("/clone", "1");
                clone.put("/clone", "2");
                TestSite.upload(clone.start(), "clone");
            }
            var early = TestSite.upload(original, "early");
            for (int i = 0; i < 10; i++) {
                original.put("/filler", "" + i);
            }
            TestSite.upload(original, "original");
            original.stop();
            Map<String, String> expected = restore(directory, original);

            copyNew(inFlight, directory, delayed);

            assertEquals(expected, restore(directory, original));
            assertEquals("early", site.restore(early, original.key()));
        }
    }

    private static void copyNew(Path from, Path to, String prefixes) throws IOException {
        Files.createDirectories(to);
        for (Path file : TestArchive.files(from, "")) {
            String name = file.getFileName().toString();
            if (name.matches("(" + prefixes + ").*") && Files.notExists(to.resolve(name))) {
                Files.copy(file, to.resolve(name));
            }
        }
    }

    /** Its first block repeats all that it has missed, with the time of its return. */
    @Test
    void uploaderThatWasDownHidesNeitherEarlierFilesNorTheirTimes()
            throws IOException, InterruptedException {
        new TestArchive(site.root().resolve("b"), store).start().close();
        var times = new TreeMap<String, Instant>();
        try (var first = site.server("a", store)) {
            first.put("/k", "before the full backup");
            first.start();
            for (String value : List.of("one", "two")) {
                TestSite.upload(first, value);
                times.put(
                        value,
                        first.archive.status().offSite().orElseThrow().newest().orElseThrow());
            }
        }
        try (var returned = site.server("b", store)) {
            returned.put("/k", "missed");
            TestSite.upload(returned.start(), "three");

            assertEquals("three", site.restore(TestSite.LATEST, returned.key()));
            for (var time : times.entrySet()) {
                assertEquals(
                        time.getKey(),
                        site.restore(new RestoreTarget.AtTime(time.getValue()), returned.key()));
            }
        }
    }

    @Test
    void revertToBeforeTheFirstUploadIsReportedEachTime() throws IOException, InterruptedException {
        store.commit(Transaction.put(Bytes.utf8("/k"), Bytes.utf8("common")));
        for (String life : List.of("first", "second", "third")) {
            try (var server = site.server(life, store.snapshot()).start()) {
                TestSite.upload(server, life);

                assertEquals(life, site.restore(TestSite.LATEST, server.key()));
                assertEquals(
                        !life.equals("first"),
                        server.warnings().contains("the off-site archive is a new one"));
            }
        }
    }

    /** The next uploader starts a chain with a full backup that older segments already continue. */
    @Test
    void fullBackupThatReplacesADeletedOneIsRestored() throws IOException, InterruptedException {
        RestoreTarget between;
        try (var first = site.server("a", store).start()) {
            TestSite.upload(first, "one");
            TestSite.upload(first, "two");
            new TestArchive(site.root().resolve("b"), store).start().close();
            between = TestSite.upload(first, "three");
        }
        for (Path full : TestArchive.files(directories().getFirst(), "full-")) {
            Files.delete(full);
        }

        try (var second = site.server("b", store).start()) {
            TestSite.upload(second, "four");

            assertEquals("four", site.restore(TestSite.LATEST, second.key()));
            assertEquals("three", site.restore(between, second.key()));
        }
    }

    @Test
    void jumpOfAnUploadThatFailedDoesNotMisdateLaterChanges()
            throws IOException, InterruptedException {
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "before");
            server.stop();
            var end = site.stretches().getLast();
            var jump =
                    new ClockJump(
                            end.lastRevision(),
                            end.lastTime(),
                            end.lastTime().plus(Duration.ofHours(2)));
            Files.createFile(
                    directories().getFirst().resolve(jump.marker().name() + SealedFile.SUFFIX));

            TestSite.upload(server.start(), "after");

            assertEquals(
                    "after",
                    site.restore(
                            new RestoreTarget.AtTime(site.stretches().getLast().lastTime()),
                            server.key()));
        }
    }

    @Test
    void clusterRestoredToBeforeTheFirstUploadSucceedsItsAncestor()
            throws IOException, InterruptedException {
        store.commit(Transaction.put(Bytes.utf8("/k"), Bytes.utf8("common")));
        Store early = store.snapshot();
        var restored =
                new ForwardingStore(early) {
                    @Override
                    public StoreHistory history() {
                        return new StoreHistory() {
                            @Override
                            public HistoryPoint current() {
                                return early.history().current();
                            }

                            @Override
                            public HistoryPoint.Match match(HistoryPoint point) {
                                return early.history().match(point);
                            }

                            @Override
                            public List<String> ancestors() {
                                return List.of("memory");
                            }
                        };
                    }
                };
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "ancestor");
        }

        try (var server = site.server("b", restored, "--cluster-id=restored").start()) {
            TestSite.upload(server, "restored");

            assertEquals("restored", site.restore(TestSite.LATEST, server.key()));
            assertEquals("", server.warnings());
        }
    }

    @Test
    void changesAfterAFullBackupWithALaterTimeAreRestoredByTime()
            throws IOException, InterruptedException {
        try (var server = site.server("a", store)) {
            try (var fast = new TestArchive(site.root().resolve("a"), store)) {
                fast.ahead = Duration.ofSeconds(100);
                fast.start();
            }
            TestSite.upload(server.start(), "wanted");
            Instant time = site.stretches().getLast().lastTime();
            TestSite.upload(server, "later");

            assertEquals("wanted", site.restore(new RestoreTarget.AtTime(time), server.key()));
        }
    }
}
