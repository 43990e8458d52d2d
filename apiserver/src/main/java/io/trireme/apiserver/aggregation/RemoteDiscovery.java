package io.trireme.apiserver.aggregation;

import io.trireme.api.codec.Json;
import io.trireme.api.discovery.MergedDiscovery;
import io.trireme.api.discovery.MergedDiscovery.RemoteVersion;
import io.trireme.api.openapi.MergedOpenApi;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.serving.client.UpstreamException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * What remote APIs serve, asked for every minute and after each change of an APIService. One that
 * cannot be asked keeps what it told last, marked as stale, and is asked again soon if it is said
 * to be available. Owns one thread.
 */
public final class RemoteDiscovery implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RemoteDiscovery.class);
    private static final Duration PAUSE = Duration.ofMinutes(1);

    /** After an API that is available told nothing; doubled each time, up to {@link #PAUSE}. */
    private static final Duration RETRY_MIN = Duration.ofSeconds(1);

    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final String INDEX = "/openapi/v3";
    private static final int DOCUMENT_BYTES_MAX = 4 << 20;

    private final RemoteApis apis;
    private final RemoteCalls calls;
    private final Semaphore wake = new Semaphore(0);
    private final Thread thread;
    private volatile Map<String, String> openApi = Map.of();
    private volatile List<ObjectNode> openApiV2 = List.of();

    /** By name. Only the thread writes. */
    private final Map<String, Told> told = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private List<RemoteVersion> versions = List.of();

    /**
     * @param openApi where its OpenAPI document is; empty if it has none
     * @param openApiV2 its part of the older document; empty if it has none
     */
    private record Told(
            ArrayNode resources, String openApi, Optional<ObjectNode> openApiV2, boolean fresh) {}

    private RemoteDiscovery(RemoteApis apis, RemoteCalls calls) {
        this.apis = apis;
        this.calls = calls;
        thread = Thread.ofPlatform().name("remote-discovery").daemon().unstarted(this::run);
    }

    public static RemoteDiscovery open(RemoteApis apis, RemoteCalls calls, ObjectReader objects) {
        var discovery = new RemoteDiscovery(apis, calls);
        // For as long as the cache lives, which ends with this.
        var _ = objects.onChange(RemoteApis.RESOURCE, discovery.wake::release);
        discovery.thread.start();
        return discovery;
    }

    /**
     * Lists each registered API at once, as stale until it has told what it serves: a client must
     * not take it for absent while the thread waits for another. The list stays the same object for
     * as long as nothing changes.
     */
    public synchronized List<RemoteVersion> versions() {
        var list =
                apis.all().stream()
                        .map(api -> {
                            var known = Optional.ofNullable(told.get(api.name()));
                            return new RemoteVersion(
                                    api.version(),
                                    api.groupPriority(),
                                    api.versionPriority(),
                                    known.map(Told::resources),
                                    api.available() && known.map(Told::fresh).orElse(false));
                        })
                        .toList();
        if (!list.equals(versions)) {
            versions = list;
        }
        return versions;
    }

    /** As {@link Aggregation#openApi}. */
    public Map<String, String> openApi() {
        return openApi;
    }

    /** As {@link Aggregation#openApiV2}. */
    public List<ObjectNode> openApiV2() {
        return openApiV2;
    }

    private void run() {
        Duration retry = RETRY_MIN;
        try {
            while (true) {
                boolean allTold = failSafeRound();
                Duration pause = allTold ? PAUSE : retry;
                retry = allTold ? RETRY_MIN : doubled(retry);
                wake.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                // Many changes are one.
                wake.drainPermits();
            }
        } catch (InterruptedException e) {
            // close() asked for the end.
        }
    }

    private static Duration doubled(Duration retry) {
        Duration next = retry.multipliedBy(2);
        return next.compareTo(PAUSE) < 0 ? next : PAUSE;
    }

    private boolean failSafeRound() throws InterruptedException {
        try {
            return round();
        } catch (RuntimeException e) {
            log.atError().setCause(e).log("discovery of aggregated APIs failed; retrying");
            return false;
        }
    }

    /**
     * @return whether every API told what it serves that is said to be available
     */
    private boolean round() throws InterruptedException {
        boolean allTold = true;
        var all = apis.all();
        told.keySet().retainAll(all.stream().map(RemoteApi::name).toList());
        publishOpenApi(all);
        for (var api : all) {
            allTold &= refreshResources(api) || !api.available();
        }
        // Last, because these are large, and clients use an API as soon as it is available.
        for (var api : all) {
            Told known = told.get(api.name());
            if (known != null && known.fresh()) {
                told.put(api.name(), withOpenApi(api, known));
            }
        }
        publishOpenApi(all);
        return allTold;
    }

    private boolean refreshResources(RemoteApi api) throws InterruptedException {
        var document = api.available() ? ask(api, api.root()) : Optional.<JsonNode>empty();
        if (document.isEmpty()) {
            told.computeIfPresent(api.name(), (_, before) -> stale(before));
            return false;
        }
        var before = Optional.ofNullable(told.get(api.name()));
        told.put(
                api.name(),
                new Told(
                        MergedDiscovery.resources(document.get()),
                        before.map(Told::openApi).orElse(""),
                        before.flatMap(Told::openApiV2),
                        true));
        return true;
    }

    private static Told stale(Told before) {
        return new Told(before.resources(), before.openApi(), before.openApiV2(), false);
    }

    private void publishOpenApi(List<RemoteApi> all) {
        var documents = new TreeMap<String, String>();
        for (var api : all) {
            var known = told.get(api.name());
            if (known != null && !known.openApi().isEmpty()) {
                documents.put("apis/" + api.version(), known.openApi());
            }
        }
        openApi = Collections.unmodifiableMap(documents);
        var parts =
                all.stream()
                        .flatMap(api -> Optional.ofNullable(told.get(api.name())).stream())
                        .flatMap(known -> known.openApiV2().stream())
                        .toList();
        if (!parts.equals(openApiV2)) {
            openApiV2 = parts;
        }
    }

    private Told withOpenApi(RemoteApi api, Told known) throws InterruptedException {
        String url = openApi(api);
        // The address has a hash of what the API is.
        return !url.isEmpty() && known.openApi().equals(url)
                ? known
                : new Told(known.resources(), url, openApiV2(api), true);
    }

    private Optional<ObjectNode> openApiV2(RemoteApi api) throws InterruptedException {
        var document = ask(api, "/openapi/v2");
        try {
            return document.map(found -> MergedOpenApi.part(found, api.version()));
        } catch (IllegalArgumentException e) {
            log.atWarn()
                    .addKeyValue("api", api.name())
                    .addKeyValue("reason", e.getMessage())
                    .log("the OpenAPI v2 document of a remote API is left out");
            return Optional.empty();
        }
    }

    /** Empty for a server without OpenAPI v3, and for one that points elsewhere. */
    private String openApi(RemoteApi api) throws InterruptedException {
        String url =
                ask(api, INDEX)
                        .map(index ->
                                index.path("paths")
                                        .path("apis/" + api.version())
                                        .path("serverRelativeURL")
                                        .asString(""))
                        .orElse("");
        return url.startsWith(INDEX + api.root()) ? url : "";
    }

    private Optional<JsonNode> ask(RemoteApi api, String path) throws InterruptedException {
        try (var reply = calls.get(api, path, LIMIT)) {
            if (reply.status() != 200) {
                return Optional.empty();
            }
            return Optional.of(Json.parse(reply.readAll(DOCUMENT_BYTES_MAX, LIMIT)));
        } catch (ApiStatusException | UpstreamException | IOException e) {
            log.atDebug()
                    .addKeyValue("api", api.name())
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot fetch the discovery document of an aggregated API");
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
