package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.report.Problem;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** Keys change while the archive runs, and each moment still restores. */
final class KeyChangeTest {
    private final TestSite site;

    KeyChangeTest(@TempDir Path root) {
        site = new TestSite(root);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachRecoveryKeyAloneRestoresItsOwnMoments(boolean restart)
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            RecoveryKey old = server.key();
            var next = RecoveryKey.generate();
            var before = TestSite.upload(server, "before");

            if (restart) {
                server.stop();
            }
            next.write(server.recoveryKey());
            if (restart) {
                server.start();
            }
            TestSite.upload(server, "after");

            assertEquals("after", site.restore(TestSite.LATEST, next));
            assertEquals("before", site.restore(before, old));
            assertEquals("before", site.restore(before, next, old));
            TestSite.assertContains(
                    "needs the key " + next.id(), site.refusal(TestSite.LATEST, old));
            TestSite.assertContains("needs the key " + old.id(), site.refusal(before, next));
            assertEquals(List.of(old.id()), site.stretches().getFirst().recoveryKeys());
            assertEquals(List.of(next.id()), site.stretches().getLast().recoveryKeys());
            assertEquals("", server.warnings());
        }
    }

    @Test
    void serverThatIsElectedDuringARotationWaitsForTheNewKey()
            throws IOException, InterruptedException {
        var store = new InMemoryStore();
        var next = RecoveryKey.generate();
        try (var a = site.server("a", store).start()) {
            TestSite.upload(a, "before");
            RecoveryKeys.replace(a.config.pkiDir(), next);
            TestSite.upload(a, "between");
        }
        try (var b = site.server("b", store)) {
            Files.createFile(CaFiles.rotationFile(b.config));
            b.start();
            TestArchive.await(() -> !b.warnings().isEmpty());
            TestSite.assertContains("bring the recovery key " + next.id(), b.warnings());

            RecoveryKeys.replace(b.config.pkiDir(), next);
            TestSite.upload(b, "after");

            assertEquals("after", site.restore(TestSite.LATEST, next));
            assertEquals(1, TestArchive.files(site.directory(), "trireme-").size());
        }
    }

    @Test
    void damagedRetiredKeyDoesNotStopUploads() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            server.stop();
            Files.createFile(
                    RecoveryKeys.retiredFile(server.config.pkiDir(), RecoveryKey.generate().id()));

            TestSite.upload(server.start(), "after");

            assertEquals("after", site.restore(TestSite.LATEST, server.key()));
            assertEquals(1, site.stretches().size());
        }
    }

    /** Release 0.3.0 continued the chain with the new key, and deleted the old key's secrets. */
    @Test
    void chainThatAnOlderReleaseSplitRestoresWithBothKeys() throws IOException {
        Path fixture = Path.of("src/test/resources/formats/archive-1-split");
        var old = RecoveryKey.read(fixture.resolve("old-key.txt"));
        var next = RecoveryKey.read(fixture.resolve("new-key.txt"));
        String maps = "/registry/core/configmaps/default/";

        Path newest = site.replay(fixture, TestSite.LATEST, old, next);
        Path early = site.replay(fixture, new RestoreTarget.AtRevision(326), next, old);

        assertTrue(TestSite.values(newest).containsKey(maps + "after"));
        assertTrue(TestSite.values(early).containsKey(maps + "before"));
        assertFalse(TestSite.values(early).containsKey(maps + "after"));
        String hint = "pass the old and the new one";
        TestSite.assertContains(
                hint,
                assertThrows(
                                ConfigException.class,
                                () -> site.replay(fixture, TestSite.LATEST, old))
                        .getMessage());
        TestSite.assertContains(
                hint,
                assertThrows(
                                DamagedFileException.class,
                                () -> site.replay(fixture, TestSite.LATEST, next))
                        .getMessage());
    }

    @Test
    void serversWithDifferentRecoveryKeysAreAWarning() throws IOException, InterruptedException {
        try (var a = new TestArchive(site.root().resolve("a")).start();
                var b = new TestArchive(site.root().resolve("b")).start()) {
            Supplier<Optional<String>> warning =
                    () ->
                            ArchiveStatus.findKeyMismatch(
                                            new TreeMap<>(
                                                    Map.of(
                                                            "a",
                                                            a.archive.status(),
                                                            "b",
                                                            b.archive.status())))
                                    .map(Problem::text);
            assertEquals(Optional.empty(), warning.get());

            RecoveryKey.generate().write(b.recoveryKey());

            TestArchive.await(() -> warning.get().orElse("").contains("b: " + b.key().id()));
        }
    }

    private String restoredFile(TestArchive server, Path archive, RestoreTarget target, String name)
            throws IOException {
        Path pkiDir = Files.createTempDirectory(site.root(), "pki");
        RestorePoint.read(site.replay(archive, target, server.key()), RecoveryKeys.of(server.key()))
                .installSecrets(pkiDir);
        return Files.readString(pkiDir.resolve(name));
    }

    @Test
    void eachMomentRestoresWithItsOwnKeysAlsoIfTheyChangedDuringAnOutage()
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            var moments = new TreeMap<String, RestoreTarget>();
            TestSite.upload(server, "before");
            Path away = Files.move(site.directory(), site.root().resolve("away"));
            for (String key : List.of("old", "old and new", "new alone")) {
                Files.writeString(server.config.pkiDir().resolve("sa.pub"), key);
                moments.put(key, new RestoreTarget.AtRevision(server.put("/k", key).value()));
                server.values("/k");
            }
            Files.move(away, site.directory());
            TestSite.upload(server, "after");

            for (var moment : moments.entrySet()) {
                for (Path archive : List.of(site.directory(), server.directory())) {
                    assertEquals(
                            moment.getKey(),
                            restoredFile(server, archive, moment.getValue(), "sa.pub"));
                }
            }
        }
    }

    @Test
    void changesWaitWhileTheirKeysCannotBeSealed() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            Path file = Files.createDirectory(server.config.pkiDir().resolve("sa.pub"));
            var during = new RestoreTarget.AtRevision(server.put("/k", "during").value());
            assertEquals(List.of("before", "during"), server.values("/k"));
            TestArchive.await(() ->
                    server.warnings()
                            .contains("upload of memory is failing: the keys cannot be sealed"));
            assertEquals("before", site.restore(TestSite.LATEST, server.key()));

            server.stop();
            try (var own = ArchiveSource.at(new ArchiveUrl.Directory(server.directory()))) {
                Path work = Files.createDirectory(site.root().resolve("work"));
                var replay = new Replay(own, RecoveryKeys.of(server.key()), work, _ -> {});
                replay.to(during);
                TestSite.assertContains("could not seal its keys", replay.damage().toString());
            }
            Files.delete(file);
            Files.writeString(file, "repaired");
            TestSite.upload(server.start(), "after");

            assertEquals("repaired", restoredFile(server, site.directory(), during, "sa.pub"));
        }
    }

    /** Lets minutes pass until both rehearsals are as expected. */
    private static void awaitRehearsals(
            TestArchive server, BiPredicate<Optional<Instant>, String> expected)
            throws IOException, InterruptedException {
        TestArchive.await(() -> {
            server.ahead = server.ahead.plusSeconds(40);
            TestSite.upload(server, "at " + server.ahead);
            ArchiveStatus own = server.archive.status();
            ArchiveStatus.OffSite offSite = own.offSite().orElseThrow();
            return expected.test(own.rehearsed(), own.rehearsalProblem())
                    && expected.test(offSite.rehearsed(), offSite.rehearsalProblem());
        });
    }

    @Test
    void rehearsalFollowsAChangeOfKeysAndDoesNotUseThoseInMemory()
            throws IOException, InterruptedException {
        Path file = EncryptionKey.file(Files.createDirectories(site.root().resolve("a/pki")));
        var key = EncryptionKey.generate();
        EncryptionKey.addAll(file, List.of(key));
        try (var server = site.server("a", new InMemoryStore())) {
            server.encryption.start();
            server.encryption
                    .store()
                    .commit(
                            Transaction.put(
                                    Bytes.utf8("/registry/core/secrets/default/s"),
                                    Bytes.utf8("{}")));
            TestArchive.await(
                    () -> server.isStored("/trireme/encryption/keyring", "CLEAN|ERASING"));
            server.start().ahead = Duration.ofMinutes(31);
            awaitRehearsals(server, (last, _) -> last.isPresent());

            Path away = Files.move(file, site.root().resolve("away"));
            awaitRehearsals(
                    server,
                    (_, problem) -> problem.contains("needs the encryption key " + key.id()));

            Files.move(away, file);
            awaitRehearsals(server, (_, problem) -> problem.isEmpty());
        }
    }

    @Test
    void archiveWithoutMarkersIsContinuedAfterAnUpgrade() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            var before = TestSite.upload(server, "before");
            server.stop();
            Path offSite = TestArchive.files(site.directory(), "trireme-").getFirst();
            for (Path directory : List.of(offSite, server.directory())) {
                for (Path file : TestArchive.files(directory, "")) {
                    if (!file.getFileName().toString().matches("(changes|full|open|secrets)-.*")) {
                        Files.delete(file);
                    }
                }
            }

            TestSite.upload(server.start(), "after");

            assertEquals("before", site.restore(before, server.key()));
            assertEquals("after", site.restore(TestSite.LATEST, server.key()));
            assertEquals(
                    List.of(List.of(), List.of(server.key().id())),
                    site.stretches().stream().map(ArchiveSource.Stretch::recoveryKeys).toList());
            assertEquals("", server.warnings());
        }
    }

    @Test
    void restoreDoesNotTakeEarlierSecretsForMissingOnes() throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            var before = TestSite.upload(server, "before");
            server.stop();
            TestSite.upload(server.start(), "after");
            server.stop();
            Path directory = TestArchive.files(site.directory(), "trireme-").getFirst();

            Files.delete(TestArchive.files(directory, "secrets-").getLast());

            String refusal = site.refusal(TestSite.LATEST, server.key());
            TestSite.assertContains("is missing", refusal);
            TestSite.assertContains("--to-revision", refusal);
            assertEquals("before", site.restore(before, server.key()));
        }
    }

    @Test
    void ownArchiveTakesLaterSecretsForMissingOnesButNeverEarlierOnes()
            throws IOException, InterruptedException {
        try (var server = site.server("a", new InMemoryStore()).start()) {
            TestSite.upload(server, "before");
            server.stop();
            Path away = Files.move(site.directory(), site.root().resolve("away"));
            // The next upload then begins before the missing secrets.
            server.start().put("/k", "unsent");
            assertEquals(List.of("before", "unsent"), server.values("/k"));
            server.stop();
            Files.writeString(server.config.pkiDir().resolve("sa.pub"), "new");
            var after = new RestoreTarget.AtRevision(server.start().put("/k", "after").value());
            assertEquals(List.of("before", "unsent", "after"), server.values("/k"));
            server.stop();
            Path lost = TestArchive.files(server.directory(), "secrets-").getLast();

            Files.delete(lost);

            var refusal =
                    assertThrows(
                            ConfigException.class,
                            () -> site.replay(server.directory(), after, server.key()));
            TestSite.assertContains(lost.getFileName() + " is missing", refusal.getMessage());
            Files.move(away, site.directory());
            TestSite.upload(server.start(), "later");
            for (Path archive : List.of(server.directory(), site.directory())) {
                assertEquals("new", restoredFile(server, archive, after, "sa.pub"));
            }
        }
    }
}
