package io.trireme.protection.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.archive.FileTree;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The formats of cluster version 4: a bucket with one copy, and the store's keys about it. */
final class StoredVolumesIT {
    private static final Path FIXTURE =
            Path.of("src/test/resources/formats/volumes-1").toAbsolutePath();

    private static Copy onlyCopy(FileTree files) throws IOException {
        return Iterables.getOnlyElement(new CopyRecords(files).list().copies());
    }

    @Test
    void copyOpensWithTheRecoveryKey() throws Exception {
        try (var files = FileTree.open(new ArchiveUrl.Directory(FIXTURE))) {
            Copy copy = onlyCopy(files);
            var keys = RecoveryKeys.read(List.of(FIXTURE.resolve("recovery.key")));

            new LocalRestic(files, keys).check(copy.repository(), List.of(copy), "100%");

            assertEquals(Instant.parse("2026-03-01T00:00:00Z"), copy.time());
            assertEquals("pvc-data", copy.repository().volume());
        }
    }

    @Test
    void storesKeysAreRead() throws IOException {
        try (var store = new InMemoryStore();
                var files = FileTree.open(new ArchiveUrl.Directory(FIXTURE))) {
            for (String line : Files.readAllLines(FIXTURE.resolve("store.txt"))) {
                String[] entry = line.split(" ", 2);
                store.commit(Transaction.put(Bytes.utf8(entry[0]), Bytes.utf8(entry[1])));
            }
            var state = new VolumeState(store, "cluster");
            Copy copy = onlyCopy(files);

            VolumeTask task = Iterables.getOnlyElement(state.tasks());
            assertEquals(VolumeTask.Phase.DONE, task.phase());
            assertEquals(Optional.of(copy), task.part().copy());
            assertEquals(Map.of("a", Map.of("pvc-data", 1L), "b", Map.of()), state.usage());
            assertEquals(
                    List.of(new VolumeState.Check(copy.repository(), 20513, "")), state.checks());
            assertEquals("volume-lost", Iterables.getOnlyElement(state.problems()).id());
        }
    }
}
