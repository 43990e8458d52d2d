package io.trireme.server;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.operations.address.Membership;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.KnownPeers;
import io.trireme.operations.status.EtcdMetrics;
import io.trireme.operations.status.OwnHealth;
import io.trireme.operations.status.VersionMetrics;
import io.trireme.operations.upgrade.Upgrades;
import io.trireme.store.ratis.RatisStore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** A server's member of the store. */
record StoreMember(
        ServerConfig config,
        Founding founding,
        RatisStore store,
        OwnHealth health,
        List<MetricSource> metrics)
        implements Feature {
    static StoreMember open(ServerConfig config, MetricRegistry registry) throws IOException {
        var founding = new Founding(config);
        var store = founding.openStore(registry);
        Path home = Path.of(System.getProperty("trireme.home", "."));
        store.reportTrialWhile(() -> Upgrades.isServerOnTrial(home));
        // Hold the version until the operations can say whether an upgrade is in progress.
        store.holdVersionWhile(() -> true);
        var health = new OwnHealth(store::health, store.members());
        return new StoreMember(
                config,
                founding,
                store,
                health,
                List.of(new EtcdMetrics(store), new VersionMetrics(store), health));
    }

    @Override
    public void print(PrometheusText text) {
        metrics.forEach(source -> source.print(text));
    }

    @Override
    public List<Callable<AutoCloseable>> whenReady() {
        return List.of(
                () -> {
                    founding.record();
                    return Membership.startRecordingOwnAddress(config, store.members());
                },
                () -> new KnownPeers(config).follow(store.members()));
    }

    @Override
    public void close() {
        store.close();
    }
}
