package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.AuthRows;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

final class SurvivingMemberTest {
    @Test
    void backupOfARestoredMemberThatNeverRanHasItsAncestors(@TempDir Path root) throws IOException {
        try (var store = new InMemoryStore();
                var backup = store.backup()) {
            Files.copy(backup.content(), root.resolve("first"));
        }
        var config =
                new StoreConfig(
                        "restored",
                        "a",
                        Map.of("a", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                        root.resolve("data"),
                        new StoreTls(root, root, root));
        RestoredMember.make(config, root.resolve("first"), new Revision(100));

        try (var survivor = SurvivingMember.open(config.dataFolder())) {
            survivor.backup(root.resolve("scratch"), root.resolve("second"), Instant.EPOCH);
        }

        var entries = new ArrayList<String>();
        BackupReader.read(
                root.resolve("second"),
                new BackupReader.Content() {
                    @Override
                    public void lease(LeaseId id, long ttlSeconds) {}

                    @Override
                    public void auth(AuthRows.SavedRow saved) {}

                    @Override
                    public void key(KeyValue entry) {
                        entries.add(entry.key().toUtf8() + "=" + entry.value().toUtf8());
                    }
                });
        assertEquals(List.of("/trireme/timeline/ancestors=memory"), entries);
    }
}
