package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** Uploads resume without an operator. */
final class UploadFailureTest {
    private final TestSite site;

    UploadFailureTest(@TempDir Path root) {
        site = new TestSite(root);
    }

    @Test
    void anotherUrlGetsAWholeArchiveAndTheFormerKeepsItsOwn(@TempDir Path elsewhere)
            throws Exception {
        var other = new TestSite(elsewhere);
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");

            server.archive.useUrl(
                    Optional.of(
                            new ArchiveUrl.Directory(Files.createDirectory(other.directory()))));
            TestSite.upload(server, "after");

            assertEquals("before", site.restore(TestSite.LATEST, server.key()));
            assertEquals("after", other.restore(TestSite.LATEST, server.key()));

            server.archive.useUrl(Optional.empty());
            assertEquals(Optional.empty(), server.archive.status().offSite());

            server.archive.useUrl(Optional.of(new ArchiveUrl.Directory(site.directory())));
            TestSite.upload(server, "back");
            assertEquals("back", site.restore(TestSite.LATEST, server.key()));
            assertEquals("after", other.restore(TestSite.LATEST, server.key()));
        }
    }

    private static Store member(Store store, String name, AtomicReference<String> leader) {
        return new ForwardingStore(store) {
            @Override
            public StoreStatus status() {
                StoreStatus real = super.status();
                return new StoreStatus(
                        name,
                        name.equals(leader.get())
                                ? StoreStatus.Role.LEADER
                                : StoreStatus.Role.FOLLOWER,
                        real.term(),
                        Optional.of(leader.get()),
                        real.lastContact(),
                        real.appliedIndex(),
                        real.lag(),
                        real.revision(),
                        real.compactionFloor(),
                        real.sizeBytes(),
                        real.fault(),
                        real.peers());
            }
        };
    }

    /** File permissions would not stop root. */
    private static Storage denyingDeletions(Storage storage, AtomicBoolean denied) {
        return Reflection.newProxy(
                Storage.class,
                (_, method, arguments) -> {
                    if (denied.get() && method.getName().equals("delete")) {
                        throw new AccessDeniedException((String) arguments[0]);
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static boolean uploads(TestArchive server) {
        return server.archive.status().offSite().orElseThrow().uploader();
    }

    @Test
    void followerUploadsWhileTheLeadersDiskIsShortAndUntilTheLeaderChanges()
            throws IOException, InterruptedException {
        var store = new InMemoryStore();
        var leader = new AtomicReference<>("a");
        try (var a = site.server("a", member(store, "a", leader)).start();
                var b = site.server("b", member(store, "b", leader)).start()) {
            TestSite.upload(a, "by the leader");

            a.freeBytes = 1 << 20;
            TestArchive.await(() -> uploads(b) && !uploads(a));
            a.put("/k", "by the substitute");

            assertEquals(Optional.empty(), a.archive.sealKeys(Duration.ofMinutes(1)));
            assertEquals("by the substitute", site.restore(TestSite.LATEST, a.key()));

            try (var c = site.server("c", member(store, "c", leader)).start()) {
                TestSite.upload(b, "before the election");
                leader.set("c");
                TestArchive.await(() -> uploads(c) && !uploads(b));
                TestSite.upload(c, "by the next leader");
                assertEquals("by the next leader", site.restore(TestSite.LATEST, a.key()));
                assertEquals(1, site.stretches().size());
            }
        }
    }

    @Test
    void substituteFreesTheTurnWhenItStops() throws IOException, InterruptedException {
        var store = new InMemoryStore();

        try (var b = site.server("b", member(store, "b", new AtomicReference<>("a"))).start()) {
            var _ = new StoreKey(store, "substitute-wanted").put("a");
            TestArchive.await(() -> uploads(b));
        }

        assertEquals(Optional.empty(), new StoreKey(store, "substitute").find());
    }

    @Test
    void ownFilesThatWereDeletedAreReplaced() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");

            for (Path file : TestArchive.files(server.directory(), "")) {
                Files.deleteIfExists(file);
            }
            TestArchive.await(() -> !TestArchive.files(server.directory(), "full-").isEmpty());
            TestSite.upload(server, "after");

            assertEquals("after", site.restore(TestSite.LATEST, server.key()));
        }
    }

    @Test
    void requestToSealGetsTheReasonOfAnOutage() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            Files.move(site.directory(), site.root().resolve("away"));

            TestArchive.await(() ->
                    server.archive
                            .sealKeys(Duration.ofMillis(1200))
                            .orElseThrow()
                            .contains("there is no directory"));
        }
    }

    @Test
    void fullBackupsAreUploadedWhileDeletionsFail() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            Path directory = TestArchive.files(site.directory(), "trireme-").getFirst();
            String expired = "secrets-%019d-%019d-20210228T000000.000Z.sealed".formatted(0, 0);
            var denied = new AtomicBoolean(true);
            server.stop();
            Files.createFile(directory.resolve(expired));
            server.offSite = url -> denyingDeletions(Storage.open(url), denied);
            server.start();
            TestArchive.await(() -> server.warnings().contains(expired));

            RecoveryKey.generate().write(server.recoveryKey());
            TestSite.upload(server, "after");

            assertEquals("after", site.restore(TestSite.LATEST, server.key()));
            TestSite.assertContains("old files cannot be deleted", server.warnings());
            denied.set(false);
            TestArchive.await(() -> server.warnings().isEmpty());
        }
    }

    /** With the longer retention, the files reach their age only after the last upload. */
    @ParameterizedTest
    @CsvSource({"5, 1s", "0, 9s"})
    void oldFilesAreDeletedWhileUploadsFail(int ageSeconds, String retention)
            throws IOException, InterruptedException {
        var store = new InMemoryStore();
        Path directory;
        try (var server = site.server("a", store).start()) {
            TestSite.upload(server, "old");
            RecoveryKey first = server.key();
            // Each new key brings a full backup.
            for (RecoveryKey key : List.of(RecoveryKey.generate(), first)) {
                key.write(server.recoveryKey());
                TestSite.upload(server, key.id());
            }
            server.ahead = Duration.ofSeconds(ageSeconds);
            TestSite.upload(server, "new");
            directory = TestArchive.files(site.directory(), "trireme-").getFirst();
            assertEquals(3, TestArchive.files(directory, "full-").size());
        }
        Files.delete(directory.resolve("unfinished"));
        Files.createFile(directory.resolve("unfinished"));

        try (var server = site.server("a", store, "--archive-url-retention=" + retention).start()) {
            TestArchive.await(() ->
                    server.warnings().contains("is failing")
                            && TestArchive.files(directory, "full-").size() == 1);
            assertEquals("new", site.restore(TestSite.LATEST, server.key()));
        }
    }

    @Test
    void unusedJumpThatCannotBeDeletedDoesNotStopTheUploads()
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            server.stop();
            var end = site.stretches().getLast();
            var jump =
                    new ClockJump(
                            end.lastRevision(), end.lastTime(), end.lastTime().plusSeconds(7200));
            Path directory = TestArchive.files(site.directory(), "trireme-").getFirst();
            Files.createFile(directory.resolve(jump.marker().name() + SealedFile.SUFFIX));
            server.offSite = url -> denyingDeletions(Storage.open(url), new AtomicBoolean(true));

            TestSite.upload(server.start(), "after");

            assertEquals("after", site.restore(TestSite.LATEST, server.key()));
        }
    }
}
