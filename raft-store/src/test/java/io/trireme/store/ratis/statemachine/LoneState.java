package io.trireme.store.ratis.statemachine;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.rows.AuthCache;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.watch.WatchHub;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;

/** The state of a member on RocksDB, without the member. */
final class LoneState {
    private LoneState() {}

    static StoreConfig config(Path root) {
        return new StoreConfig(
                "test",
                "n1",
                Map.of("n1", InetSocketAddress.createUnresolved("n1", 1)),
                root.resolve("data"),
                new StoreTls(root, root, root));
    }

    /** An empty one in a new folder; the caller closes its rows. */
    static LocalState open(Path root) {
        StoreConfig config = config(root);
        DataFolder folder = DataFolder.open(config);
        RocksRows rows = RocksRows.open(folder.state(), folder.library(), StoreLimits.DEFAULT);
        var watches = new WatchHub(rows, StateHead.START, 1, 1);
        return new LocalState(
                folder,
                rows,
                watches,
                new RisingNumber(),
                new RisingNumber(),
                new StateComparison(config, folder, (_, _) -> {}),
                new LeaseClock(() -> 0),
                new AuthCache(rows),
                new StoreMetrics(
                        new MetricRegistry(), watches::openCount, () -> new DiskSpace(0, 0)));
    }
}
