package io.trireme.store.ratis.history;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.HistoryPoint;
import io.trireme.store.Revision;
import io.trireme.store.StoreHistory;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.HistoryMessage;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerServer;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.ratis.transport.Routes;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class HistoryGuardTest {
    private static final int MESSAGE_BYTES_MAX = 1 << 16;
    private static final StoreHistory HISTORY =
            new AppliedMark(
                    TermIndex.valueOf(1, 1),
                    new HistoryPoint(new Revision(1), 1, 1, 0, 1, 1, List.of(1)));

    @Test
    void cloneOfTheOnlyMemberWaitsForASlowOriginal(@TempDir Path folder) throws Exception {
        var group = new TestGroup(folder, StoreLimits.DEFAULT, 1);
        String id = group.ids().getFirst();
        StoreConfig config = group.config(id);
        var original = new HistoryExchange(config, DataFolder.open(config), HISTORY);
        var calls = new AtomicInteger();
        Routes.Handler<HistoryMessage, HistoryMessage> slow =
                request ->
                        calls.incrementAndGet() <= 2
                                ? new CompletableFuture<>()
                                : CompletableFuture.completedFuture(original.respond(request));
        var clone =
                new StoreConfig(
                        config.clusterId(),
                        id,
                        Map.of(id, new InetSocketAddress("127.0.0.2", 1)),
                        folder.resolve("clone"),
                        config.tls());
        var guard = new HistoryGuard(clone, DataFolder.open(clone), HISTORY, _ -> {});
        var members =
                List.of(RaftPeer.newBuilder().setId(id).setAddress(group.address(id)).build());
        PeerTls tls = PeerTls.read(config);

        try (var _ =
                        PeerServer.open(
                                config.peers().get(id),
                                tls,
                                MESSAGE_BYTES_MAX,
                                () -> new Routes(() -> {}).add(Calls.HISTORY, slow));
                var client = new PeerClient(tls, MESSAGE_BYTES_MAX)) {
            var stop =
                    assertThrows(
                            DataFolderException.class,
                            () -> guard.checkBeforeStart(client, members));

            assertTrue(stop.getMessage().contains("is a clone of member " + id), stop::getMessage);
        }
    }
}
