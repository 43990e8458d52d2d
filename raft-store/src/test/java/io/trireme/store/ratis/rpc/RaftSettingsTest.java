package io.trireme.store.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolderException;

import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class RaftSettingsTest {
    @Test
    void aMemberThatWasStoppedWhileItWasTakenInIsToldWhatToDo(@TempDir Path folder) {
        var peers = new TestGroup(folder, StoreLimits.DEFAULT, 1);
        StoreConfig config = peers.config(peers.ids().getFirst());
        var others = List.of(RaftPeer.newBuilder().setId("other").build());

        var refused =
                assertThrows(
                        DataFolderException.class,
                        () -> RaftSettings.group(config, Optional.of(others)));

        assertTrue(
                refused.getMessage().contains("start it with an empty data directory"),
                refused::toString);
    }
}
