package io.trireme.metrics.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.discovery.ApiServiceSpecs;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.aggregation.RemoteApis;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The APIService {@code v1beta1.metrics.k8s.io}. Without a Service it stands for the built-in
 * metrics server. One that names a Service is a user's, and is left alone.
 */
public final class BuiltInApiService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BuiltInApiService.class);
    private static final String NAME = ApiServiceSpecs.name(MetricsDiscovery.VERSION);
    private static final String PATH = "/apis/apiregistration.k8s.io/v1/apiservices";

    private final boolean enabled;
    private final Derived<Optional<ObjectNode>> stored;
    private final Semaphore changes = new Semaphore(0);

    public BuiltInApiService(boolean enabled, ObjectReader objects) {
        this.enabled = enabled;
        this.stored =
                Derived.from(
                        objects,
                        List.of(RemoteApis.RESOURCE),
                        () -> objects.find(RemoteApis.RESOURCE, "", NAME));
        // The subscription ends with the cache.
        var _ = objects.onChange(RemoteApis.RESOURCE, changes::release);
    }

    /** Whether the built-in server serves the API. */
    public boolean isActive() {
        return enabled && stored.present().filter(BuiltInApiService::isBuiltIn).isPresent();
    }

    /** The APIService of a CustomResourceDefinition has no Service either. */
    private static boolean isBuiltIn(ObjectNode apiService) {
        return !apiService.path("spec").has("service")
                && !apiService.at("/metadata/labels").has(ApiServiceSpecs.LABEL);
    }

    /** Returns after a change of any APIService, or at the timeout. */
    public void awaitChange(Duration timeout) throws InterruptedException {
        if (changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            changes.drainPermits();
        }
    }

    /** Creates the APIService if there is none, or deletes it if the server is switched off. */
    public void reconcile(ApiClient client) throws InterruptedException {
        Optional<ObjectNode> present = stored.present();
        if (enabled && present.isEmpty()) {
            send(client, "POST", PATH, apiService());
        } else if (!enabled && present.filter(BuiltInApiService::isBuiltIn).isPresent()) {
            var options = JsonNodeFactory.instance.objectNode();
            options.putObject("preconditions")
                    .set("resourceVersion", present.get().at("/metadata/resourceVersion"));
            send(client, "DELETE", PATH + "/" + NAME, options);
        }
    }

    private static ObjectNode apiService() {
        var object =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", "apiregistration.k8s.io/v1")
                        .put("kind", "APIService");
        object.putObject("metadata").put("name", NAME);
        object.putObject("spec")
                .put("group", MetricsDiscovery.VERSION.group())
                .put("version", MetricsDiscovery.VERSION.version())
                .put("groupPriorityMinimum", MetricsDiscovery.PRIORITY)
                .put("versionPriority", MetricsDiscovery.PRIORITY);
        return object;
    }

    private static void send(ApiClient client, String method, String path, ObjectNode body)
            throws InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", "application/json"));
        String reason;
        try {
            var response = client.call(new ApiCall(method, path, headers, Json.write(body)));
            // 404 and 409 mean that the cache lags behind another writer.
            if (response.success() || response.status() == 404 || response.status() == 409) {
                return;
            }
            reason = new String(response.body(), UTF_8).strip();
        } catch (ApiUnreachableException e) {
            reason = e.getMessage();
        }
        LOG.atWarn()
                .addKeyValue("apiService", NAME)
                .addKeyValue("reason", reason)
                .log("cannot write the APIService of the metrics server; retrying");
    }

    @Override
    public void close() {
        stored.close();
    }
}
