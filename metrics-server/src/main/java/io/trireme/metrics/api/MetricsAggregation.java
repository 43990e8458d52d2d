package io.trireme.metrics.api;

import io.trireme.api.discovery.MergedDiscovery.RemoteVersion;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.metrics.source.ClusterUsage;

import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The aggregated APIs of other servers, and the built-in metrics API while that is active. */
public final class MetricsAggregation implements Aggregation {
    private record Merged(List<RemoteVersion> remote, List<RemoteVersion> all) {}

    private final Aggregation remote;
    private final BooleanSupplier active;
    private final MetricsEndpoint endpoint;
    private volatile Merged merged = merge(List.of());

    public MetricsAggregation(
            Aggregation remote, BooleanSupplier active, ClusterUsage usage, InstantSource clock) {
        this.remote = remote;
        this.active = active;
        this.endpoint = new MetricsEndpoint(usage, clock);
    }

    /** The built-in API takes no request body, so none needs to be streamed to it. */
    @Override
    public boolean answers(String target) {
        return remote.answers(target);
    }

    @Override
    public Optional<ApiReply> reply(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        return MetricsEndpoint.covers(request.path()) && active.getAsBoolean()
                ? Optional.of(endpoint.reply(request, info))
                : remote.reply(request, info, user);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A changed list is another object.
    public List<RemoteVersion> versions() {
        List<RemoteVersion> others = remote.versions();
        if (!active.getAsBoolean()) {
            return others;
        }
        Merged known = merged;
        if (known.remote() != others) {
            known = merge(others);
            merged = known;
        }
        return known.all();
    }

    /** The remote list still has a user's APIService for a moment after its deletion. */
    private static Merged merge(List<RemoteVersion> others) {
        var kept = others.stream().filter(one -> !one.version().equals(MetricsDiscovery.VERSION));
        return new Merged(
                others, Stream.concat(kept, Stream.of(MetricsDiscovery.version())).toList());
    }

    @Override
    public Map<String, String> openApi() {
        var documents = new TreeMap<>(remote.openApi());
        if (active.getAsBoolean()) {
            documents.put("apis/" + MetricsDiscovery.VERSION, MetricsDiscovery.openApiUrl());
        }
        return documents;
    }

    /**
     * Clients validate writes with this document. Merging a read-only API is not worth parsing it.
     */
    @Override
    public List<ObjectNode> openApiV2() {
        return remote.openApiV2();
    }
}
