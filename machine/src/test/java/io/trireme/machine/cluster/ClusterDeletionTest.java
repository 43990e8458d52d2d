package io.trireme.machine.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

final class ClusterDeletionTest {
    @TempDir private Path directory;

    private List<Path> left() throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void filesFromBeforeTheClusterStay() throws IOException {
        Path thesis = Files.writeString(directory.resolve("my thesis.tex"), "");
        var _ = LocalCluster.forThisProcess(directory, 1);

        List<String> notes = LocalCluster.forThisProcess(directory, 1).delete();

        assertEquals(List.of(thesis), left());
        assertTrue(notes.getFirst().endsWith(": my thesis.tex"), notes::toString);
    }

    @Test
    void rejectedClusterLeavesNoRecordThatWouldMissLaterFiles() throws IOException {
        var place =
                new LocalCluster.Place(
                        directory,
                        Optional.empty(),
                        directory.resolve("kubeconfig"),
                        directory.resolve("trireme"));
        var uplinkWithoutRuntime =
                new LocalCluster.Shape(
                        Optional.of(1),
                        Optional.of(0),
                        Optional.of(0),
                        Optional.empty(),
                        Optional.of(true));

        assertThrows(
                ConfigException.class,
                () ->
                        LocalCluster.openOrCreate(
                                place,
                                uplinkWithoutRuntime,
                                InstantSource.system(),
                                RandomGenerator.getDefault()));

        assertEquals(List.of(), left());
    }

    @Test
    void keyOfAnOffSiteArchiveStays() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory.resolve("c"), 1);
        LocalSettings.change(
                cluster,
                Map.of("archive-url", directory.resolve("nas").toUri().toString()),
                List.of());
        String key = Files.readString(RecoveryKey.file(cluster.pkiFolder()));

        List<String> notes = cluster.delete();

        assertEquals(1, left().size());
        assertEquals(key, Files.readString(left().getFirst()));
        assertTrue(notes.getFirst().endsWith(left().getFirst().toString()), notes::toString);
    }

    @Test
    void damagedRetiredKeyStaysBesideAnEarlierCopy() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory.resolve("c"), 1);
        Files.createFile(EncryptionKey.besideLocalCluster(cluster.pkiFolder()));
        var key = RecoveryKey.generate();
        Path earlier = directory.resolve("c.recovery-" + key.id() + ".key");
        key.write(earlier);
        Files.writeString(RecoveryKeys.retiredFile(cluster.pkiFolder(), key.id()), "damaged");

        assertEquals(2, cluster.delete().size());

        assertEquals(key, RecoveryKey.read(earlier));
        assertEquals("damaged", Files.readString(Path.of(earlier + ".other")));
    }

    @Test
    void currentAndRetiredKeysOfAManualBackupStay() throws IOException {
        var cluster = LocalCluster.forThisProcess(directory.resolve("c"), 1);
        Files.createFile(EncryptionKey.besideLocalCluster(cluster.pkiFolder()));

        RecoveryKeys.replace(cluster.pkiFolder(), RecoveryKey.generate());
        var keys = RecoveryKeys.ofServer(cluster.pkiFolder()).all();

        assertEquals(2, cluster.delete().size());

        for (RecoveryKey key : keys) {
            assertEquals(
                    key, RecoveryKey.read(directory.resolve("c.recovery-" + key.id() + ".key")));
        }
    }
}
