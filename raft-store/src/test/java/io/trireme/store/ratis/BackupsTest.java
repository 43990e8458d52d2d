package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.rows.RocksRows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Backups of a member that is not running. */
class BackupsTest {
    @TempDir private Path folder;

    private StoreConfig config() {
        Path none = folder.resolve("none.pem");
        return new StoreConfig(
                "c",
                "a",
                Map.of("a", InetSocketAddress.createUnresolved("127.0.0.1", 1)),
                folder.resolve("data"),
                new StoreTls(none, none, none));
    }

    @Test
    void backupLeavesTheStoreItsRoom() throws IOException {
        // All of it is needed, so that it has no room.
        var scarce = new DataDisk(folder, folder, Long.MAX_VALUE);
        DataFolder data = DataFolder.open(config());
        try (var rows = RocksRows.open(data.state(), data.library(), StoreLimits.DEFAULT)) {
            var backups =
                    new Backups(config(), data, scarce, rows, InstantSource.system(), () -> {});
            // Each gives back its place among those that may be open at once.
            for (int i = 0; i < 5; i++) {
                var refused = assertThrows(UncheckedIOException.class, () -> backups.make(true));
                assertTrue(refused.getCause().getMessage().contains("is full"), refused.toString());
            }
        }
        try (Stream<Path> files = Files.list(config().dataFolder())) {
            List<Path> left =
                    files.filter(path -> path.getFileName().toString().startsWith("backup-"))
                            .toList();
            assertEquals(List.of(), left);
        }
    }
}
