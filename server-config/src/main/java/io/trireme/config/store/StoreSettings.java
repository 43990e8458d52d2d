package io.trireme.config.store;

import io.trireme.config.RepairSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.SpaceSettings;
import io.trireme.config.UpgradeSettings;
import io.trireme.store.core.HistoryRetention;
import io.trireme.store.core.SpaceQuota;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreRepair;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.config.StoreUpkeep;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.TreeMap;

/** What a server's configuration means for its member of the store. */
public final class StoreSettings {
    private StoreSettings() {}

    public static StoreConfig of(ServerConfig config) {
        var peers = new TreeMap<String, InetSocketAddress>();
        config.members().forEach((name, address) -> peers.put(name, address.socketAddress()));
        var member =
                new StoreConfig(
                                config.clusterId(),
                                config.name(),
                                peers,
                                config.dataDir(),
                                new StoreTls(
                                        config.raftCa(),
                                        config.raftCertificate(),
                                        config.raftKey()))
                        .with(upkeep(config.space(), config.upgrade(), config.repair()));
        return config.join() ? member.joining(door(config)) : member;
    }

    private static Optional<String> door(ServerConfig config) {
        return config.etcd()
                .flatMap(door -> Optional.ofNullable(door.members().get(config.name())))
                .map(address -> "https://" + address);
    }

    private static StoreUpkeep upkeep(
            SpaceSettings space, UpgradeSettings upgrade, RepairSettings repair) {
        Optional<HistoryRetention> byAge =
                space.historyAge().map(age -> new HistoryRetention.Age(age.toMillis()));
        HistoryRetention retention =
                byAge.or(() -> space.historyRevisions().map(HistoryRetention.Revisions::new))
                        .orElseGet(HistoryRetention.Everything::new);
        return new StoreUpkeep(
                new SpaceQuota(space.quotaBytes()),
                retention,
                upgrade.finishAfter(),
                repair.enabled()
                        ? Optional.of(new StoreRepair(repair.interval()))
                        : Optional.empty());
    }
}
