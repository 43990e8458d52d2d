package io.trireme.deploy;

import com.codahale.metrics.MetricRegistry;

import io.trireme.config.store.StoreSettings;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.store.etcd.EtcdConfig;
import io.trireme.store.etcd.EtcdServer;
import io.trireme.store.etcd.EtcdTls;
import io.trireme.store.ratis.RatisStore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stores of a local cluster in this process, with their doors. */
final class LocalMembers implements AutoCloseable {
    private final LocalCluster cluster;
    private final Map<String, RatisStore> stores = new TreeMap<>();
    private final Map<String, EtcdServer> doors = new TreeMap<>();

    private LocalMembers(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Makes what is missing of the cluster's files; opens nothing. */
    static LocalMembers of(Path folder, int servers) throws IOException {
        return new LocalMembers(LocalCluster.forThisProcess(folder, servers));
    }

    RatisStore open(String name, String... overrides) {
        var config = cluster.configuration(name, overrides);
        var store = RatisStore.open(StoreSettings.of(config), new MetricRegistry());
        stores.put(name, store);
        doors.put(
                name,
                EtcdServer.open(
                        new EtcdConfig(
                                config.clusterId(),
                                config.etcd().orElseThrow().bind().socketAddress(),
                                Map.of(),
                                new EtcdTls(
                                        config.etcdCa(),
                                        config.etcdCertificate(),
                                        config.etcdKey())),
                        store));
        return store;
    }

    void close(String name) {
        doors.remove(name).close();
        stores.remove(name).close();
    }

    @Override
    public void close() {
        List.copyOf(stores.keySet()).forEach(this::close);
    }
}
