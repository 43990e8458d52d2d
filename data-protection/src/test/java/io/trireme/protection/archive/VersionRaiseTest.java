package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.Backup;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupWriter;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An archive whose only full backup is from before the cluster version was raised. */
final class VersionRaiseTest {
    private static final ClusterVersion RAISED = new ClusterVersion(4);

    @TempDir Path root;
    private volatile ClusterVersion version = SegmentReader.FORMAT_1;

    private final class UpgradedStore extends ForwardingStore {
        UpgradedStore() {
            super(new InMemoryStore());
        }

        @Override
        public ClusterVersion clusterVersion() {
            return version;
        }

        @Override
        public Backup backup() {
            try (Backup current = super.backup()) {
                var keys = new ArrayList<KeyValue>();
                var read =
                        BackupReader.read(
                                root,
                                current.content(),
                                current.sizeBytes(),
                                (FullBackup.Keys) keys::add);
                var out = new ByteArrayOutputStream();
                var writer =
                        BackupWriter.begin(
                                read.origin(),
                                read.revision(),
                                SegmentReader.FORMAT_1,
                                Map.of(),
                                List.of(),
                                out);
                keys.forEach(writer::writeKey);
                var _ = writer.finish();
                return new Backup(out.size(), new ByteArrayInputStream(out.toByteArray()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void restoreHasTheVersionOfItsLastChangeHereAndOffSite() throws Exception {
        Path offSite = Files.createDirectory(root.resolve("off-site"));
        try (var server =
                new TestArchive(
                                root.resolve("a"),
                                new UpgradedStore(),
                                "--archive-url=" + offSite,
                                "--archive-upload-interval=250ms")
                        .start()) {
            Revision before = archive(server, "before");
            version = RAISED;
            Revision after = archive(server, "after");
            TestArchive.await(() ->
                    !TestArchive.files(offSite, "trireme-").isEmpty() && reaches(offSite, after));

            for (Path archive : List.of(server.directory(), offSite)) {
                assertEquals(SegmentReader.FORMAT_1, restoredVersion(server, archive, before));
                assertEquals(RAISED, restoredVersion(server, archive, after));
            }
            // Release 0.4.0 reads only the first of these formats.
            assertEquals("trireme-archive-changes 1", firstLine(server, "changes-"));
            assertEquals("trireme-archive-changes 4", firstLine(server, "open-"));
        }
    }

    private static Revision archive(TestArchive server, String value) throws IOException {
        Revision revision = server.put("/k", value);
        var _ = server.archive.history().spans();
        return revision;
    }

    private static boolean reaches(Path offSite, Revision revision) throws IOException {
        Path directory = TestArchive.files(offSite, "trireme-").getFirst();
        try (var source = ArchiveSource.offSite(new ArchiveUrl.Directory(directory))) {
            return source.newestChain().lastRevision() >= revision.value();
        }
    }

    private ClusterVersion restoredVersion(TestArchive server, Path archive, Revision revision)
            throws IOException {
        try (var source = ArchiveSource.open(new ArchiveUrl.Directory(archive), _ -> {})) {
            var replay =
                    new Replay(
                            source,
                            RecoveryKeys.of(server.key()),
                            Files.createTempDirectory(root, "work"),
                            _ -> {});
            return BackupReader.verify(replay.to(new RestoreTarget.AtRevision(revision.value())))
                    .clusterVersion();
        }
    }

    private static String firstLine(TestArchive server, String prefix) throws IOException {
        return Files.readAllLines(
                        TestArchive.files(server.directory(), prefix).getFirst(), ISO_8859_1)
                .getFirst();
    }
}
