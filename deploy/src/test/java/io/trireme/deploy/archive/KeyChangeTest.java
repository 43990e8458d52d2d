package io.trireme.deploy.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
                                                    b.archive.status())));
            assertEquals(Optional.empty(), warning.get());

            RecoveryKey.generate().write(b.recoveryKey());

            TestArchive.await(() -> warning.get().orElse("").contains("b: " + b.key().id()));
        }
    }
}
