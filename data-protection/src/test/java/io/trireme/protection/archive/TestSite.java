package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.backup.BackupReader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An off-site directory, the servers that upload to it, and restores from it. */
record TestSite(Path root) {
    static final RestoreTarget LATEST = new RestoreTarget.Latest();

    Path directory() {
        return root.resolve("off site");
    }

    /** A server that is not started yet. */
    TestArchive server(String name, Store store, String... settings) throws IOException {
        return new TestArchive(
                root.resolve(name),
                store,
                Stream.concat(
                                Stream.of(
                                        "--archive-url=" + Files.createDirectories(directory()),
                                        "--archive-upload-interval=250ms"),
                                Stream.of(settings))
                        .toArray(String[]::new));
    }

    /** Writes the key {@code /k}, and waits until the server reports that this is off site. */
    static RestoreTarget.AtRevision upload(TestArchive server, String value)
            throws IOException, InterruptedException {
        Revision revision = server.put("/k", value);
        Instant time = server.archive.history().spans().getLast().lastTime();
        TestArchive.await(() ->
                server.archive
                        .status()
                        .offSite()
                        .orElseThrow()
                        .newest()
                        .filter(newest -> !newest.isBefore(time))
                        .isPresent());
        return new RestoreTarget.AtRevision(revision.value());
    }

    List<ArchiveSource.Stretch> stretches() throws IOException {
        return ArchiveSource.stretches(new ArchiveUrl.Directory(directory()));
    }

    /** Returns the assembled backup. */
    Path replay(Path archive, RestoreTarget target, RecoveryKey... keys) throws IOException {
        try (var source = ArchiveSource.open(new ArchiveUrl.Directory(archive), _ -> {})) {
            return new Replay(
                            source,
                            RecoveryKeys.of(keys),
                            Files.createTempDirectory(root, "work"),
                            _ -> {})
                    .to(target);
        }
    }

    static Map<String, String> values(Path backup) throws IOException {
        var values = new TreeMap<String, String>();
        BackupReader.read(
                backup,
                (FullBackup.Keys)
                        entry -> values.put(entry.key().toUtf8(), entry.value().toUtf8()));
        return values;
    }

    /** The restored value of {@code /k}. */
    String restore(RestoreTarget target, RecoveryKey... keys) throws IOException {
        return values(replay(directory(), target, keys)).get("/k");
    }

    String refusal(RestoreTarget target, RecoveryKey... keys) {
        return assertThrows(ConfigException.class, () -> restore(target, keys)).getMessage();
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
