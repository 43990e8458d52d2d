package io.trireme.benchmarks.scale;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An administrator's client for each API server. */
final class ApiClients implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(70);

    private final List<HttpTransport> transports = new ArrayList<>();

    ApiClients(MeasuredControlPlane controlPlane) throws IOException {
        for (URI server : controlPlane.apiServers()) {
            var config = HttpTransportConfig.of(List.of(server), controlPlane.adminTls());
            transports.add(new HttpTransport(config.withLimits(LIMIT, LIMIT, LIMIT)));
        }
    }

    /** Opens one connection to each server, which concurrent callers then share. */
    void connect() throws InterruptedException {
        for (HttpTransport transport : transports) {
            transport.call(ApiCall.get("/version"));
        }
    }

    /** Consecutive callers get different servers. */
    <T extends HasMetadata> ResourceClient<T> resource(int caller, Class<T> type) {
        return new ApiClient(transports.get(caller % transports.size())).resource(type);
    }

    @Override
    public void close() {
        transports.forEach(HttpTransport::close);
    }
}
