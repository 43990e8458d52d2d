package io.trireme.server.monitoring;

import io.trireme.apiserver.User;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.apiserver.registry.connect.KubeletClient;
import io.trireme.client.ApiClient;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.metrics.MetricsServer;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The metrics server's place in a server. */
public final class ResourceMetrics implements Feature {
    private static final User API_SERVER = User.of("system:apiserver", User.MASTERS);

    private final MetricsServer server;
    private final Callable<AutoCloseable> start;

    /**
     * @param isRaftLeader only the leader's server registers the API
     */
    public ResourceMetrics(
            ServerConfig config,
            ResourceApi resources,
            KubeletClient kubelets,
            InstantSource clock,
            Function<User, ApiClient> clients,
            BooleanSupplier isRaftLeader) {
        server =
                new MetricsServer(
                        config.metricsServer(),
                        new MetricsServer.Parts(
                                resources.reader(),
                                resources.index(),
                                resources.aggregation(),
                                kubelets::get,
                                clock));
        start = () -> server.start(clients.apply(API_SERVER), isRaftLeader);
    }

    public Aggregation aggregation() {
        return server.aggregation();
    }

    @Override
    public void print(PrometheusText text) {
        server.metrics().print(text);
    }

    @Override
    public List<Callable<AutoCloseable>> whenReady() {
        return List.of(start);
    }

    @Override
    public void close() {
        server.close();
    }
}
