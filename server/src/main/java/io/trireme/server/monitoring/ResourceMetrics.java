package io.trireme.server.monitoring;

import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.apiserver.registry.connect.KubeletClient;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.client.ApiClient;
import io.trireme.config.ServerConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.metrics.MetricsServer;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import java.time.InstantSource;

/** The metrics server's place in a server. */
public final class ResourceMetrics {
    private static final User API_SERVER = User.of("system:apiserver", User.MASTERS);

    private ResourceMetrics() {}

    public static MetricsServer create(
            ServerConfig config,
            ResourceApi resources,
            KubeletClient kubelets,
            InstantSource clock) {
        return new MetricsServer(
                config.metricsServer(),
                new MetricsServer.Parts(
                        resources.reader(),
                        resources.index(),
                        resources.aggregation(),
                        kubelets::get,
                        clock));
    }

    /**
     * The Raft leader's server registers the API, and not while servers of the first release may be
     * members: clients would discover it on one server and get 404 from the next.
     */
    public static AutoCloseable start(MetricsServer server, ApiServer api, Store store) {
        return server.start(
                new ApiClient(new LoopbackTransport(api.handler(), API_SERVER)),
                () ->
                        store.status().role() == StoreStatus.Role.LEADER
                                && !store.clusterVersion().equals(ClusterVersion.INITIAL));
    }
}
