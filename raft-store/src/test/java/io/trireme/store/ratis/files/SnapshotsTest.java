package io.trireme.store.ratis.files;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class SnapshotsTest {
    private final Snapshots snapshots = new Snapshots();

    @Test
    void aCheckpointStaysForAsLongAsItIsBeingSent(@TempDir Path directory) throws IOException {
        snapshots.open(directory);
        checkpoint(1);

        try (var _ = snapshots.retain(TermIndex.valueOf(1, 1))) {
            checkpoint(2);
            checkpoint(3);
            checkpoint(4);
            assertTrue(Files.exists(directory.resolve("checkpoint-1-1")));
            assertFalse(Files.exists(directory.resolve("checkpoint-1-2")));
        }
        checkpoint(5);

        assertFalse(Files.exists(directory.resolve("checkpoint-1-1")));
    }

    private void checkpoint(long index) throws IOException {
        snapshots.finish(Files.createDirectory(snapshots.begin()), TermIndex.valueOf(1, index));
    }
}
