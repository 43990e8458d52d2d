package io.trireme.metrics;

import io.trireme.apiserver.ObjectIndex;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.client.ApiClient;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.metrics.api.BuiltInApiService;
import io.trireme.metrics.api.MetricsAggregation;
import io.trireme.metrics.source.ClusterUsage;
import io.trireme.metrics.source.KubeletReader;
import io.trireme.metrics.source.NodeCatalog;
import io.trireme.metrics.source.Scraper;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The metrics server's wiring. It responds from its construction on, and scrapes once started. */
public final class MetricsServer implements AutoCloseable {
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SYNC_INTERVAL = Duration.ofSeconds(2);

    /**
     * The parts of the API server that the metrics server uses.
     *
     * @param aggregation the APIs of other servers
     */
    public record Parts(
            ObjectReader objects,
            ObjectIndex index,
            Aggregation aggregation,
            KubeletReader kubelets,
            InstantSource clock) {}

    private final BuiltInApiService apiService;
    private final NodeCatalog nodes;
    private final Scraper scraper;
    private final Aggregation aggregation;

    /**
     * @param enabled if not, the server only removes the built-in APIService
     */
    public MetricsServer(boolean enabled, Parts parts) {
        apiService = new BuiltInApiService(enabled, parts.objects());
        nodes = new NodeCatalog(parts.index());
        scraper = new Scraper(parts.kubelets(), SCRAPE_INTERVAL, System::nanoTime);
        aggregation =
                new MetricsAggregation(
                        parts.aggregation(),
                        apiService::isActive,
                        new ClusterUsage(parts.index(), nodes, scraper, parts.clock()),
                        parts.clock());
    }

    /** The APIs of other servers, and this one. */
    public Aggregation aggregation() {
        return aggregation;
    }

    public MetricSource metrics() {
        return scraper.metrics();
    }

    /**
     * Starts to scrape and to maintain the APIService, until the result is closed.
     *
     * @param mayRegister true on one server at a time, and only when all servers know the API
     */
    public AutoCloseable start(ApiClient client, BooleanSupplier mayRegister) {
        var thread =
                BackgroundLoop.restarting("metrics-server", () -> run(client, mayRegister)).start();
        return () -> {
            thread.stop();
            thread.join();
        };
    }

    private void run(ApiClient client, BooleanSupplier mayRegister) throws InterruptedException {
        while (true) {
            if (mayRegister.getAsBoolean()) {
                apiService.reconcile(client);
            }
            scraper.sync(apiService.isActive() ? nodes.list() : List.of());
            apiService.awaitChange(SYNC_INTERVAL);
        }
    }

    @Override
    public void close() {
        scraper.close();
        apiService.close();
    }
}
