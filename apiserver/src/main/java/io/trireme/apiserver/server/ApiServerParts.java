package io.trireme.apiserver.server;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.routes.OpenApiSource;
import io.trireme.apiserver.tokens.ServiceAccountTokens;

import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The dependencies of an API server. The caller owns them, and they outlive the server.
 *
 * @param catalog every served resource, including the reviews
 * @param resources handles requests for stored objects
 * @param aggregation routes requests to aggregated API servers
 * @param objects stored objects, for bootstrapping the roles
 * @param authorizer authorizes requests
 * @param tokens service account tokens; empty if this cluster signs none
 * @param live the store's reasons why the process should be restarted
 * @param ready the registry's and the store's reasons why the server is not ready
 * @param first whether this server, of those that start together, creates the default objects
 * @param extensions handlers of paths that are not Kubernetes', by their first segment
 * @param metrics the process' registry, part of {@code /metrics}
 * @param metricSources other parts of {@code /metrics}
 */
public record ApiServerParts(
        ResourceCatalog catalog,
        ApiHandler resources,
        Aggregation aggregation,
        ObjectReader objects,
        Authorizer authorizer,
        OpenApiSource openApi,
        Optional<ServiceAccountTokens> tokens,
        List<Readiness> live,
        List<Readiness> ready,
        BooleanSupplier first,
        SortedMap<String, ApiHandler> extensions,
        MetricRegistry metrics,
        List<MetricSource> metricSources,
        InstantSource clock,
        RandomGenerator random) {
    public ApiServerParts {
        live = List.copyOf(live);
        ready = List.copyOf(ready);
        metricSources = List.copyOf(metricSources);
        extensions = Collections.unmodifiableSortedMap(new TreeMap<>(extensions));
    }
}
