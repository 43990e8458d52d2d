package io.trireme.deploy.history;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.admin.Endpoint;
import io.trireme.deploy.admin.RemoteCluster;
import io.trireme.deploy.admin.ServerDiscovery.Server;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The calls of {@code trireme history} and {@code trireme undelete}, made as the user. */
public final class HistoryClient implements AutoCloseable {
    /** The field manager of an object until its undelete is finished. */
    static final String MANAGER = "trireme-undelete";

    /** A server ends a request after a minute. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(70);

    private final ApiTransport transport;
    private final Optional<AdminClient> cluster;

    /** The server whose archive is read. It stays the same for the pages of a plan. */
    private ApiTransport archive;

    /** A client that reads only the archive of the server that it reaches. */
    public HistoryClient(ApiTransport transport) {
        this(transport, Optional.empty());
    }

    private HistoryClient(ApiTransport transport, Optional<AdminClient> cluster) {
        this.transport = transport;
        this.cluster = cluster;
        this.archive = transport;
    }

    /**
     * A client that asks the other servers for what one's archive lacks, as a new server's does.
     */
    public static HistoryClient open(Endpoint endpoint) {
        var servers = new RemoteCluster(endpoint, AdminClient.TIMEOUT);
        var client = new AdminClient(() -> endpoint, servers, CALL_LIMIT);
        return new HistoryClient(client, Optional.of(client));
    }

    public ObjectHistory versions(HistoryQuery query, boolean showSecrets)
            throws IOException, InterruptedException {
        return read(
                (showSecrets ? HistoryRoutes.WITH_SECRETS : HistoryRoutes.HISTORY)
                        + "?"
                        + query.encoded(),
                ObjectHistory.class);
    }

    public ChangeList list(HistoryQuery query) throws IOException, InterruptedException {
        return read(HistoryRoutes.HISTORY + "?" + query.encoded(), ChangeList.class);
    }

    /**
     * Returns the plan with the steps of all pages.
     *
     * @param revision selects the last deletion that began at or before it; 0 for the last of all
     */
    public UndeletePlan plan(String kind, String namespace, String name, long revision)
            throws IOException, InterruptedException {
        String target =
                HistoryRoutes.UNDELETE_PLAN
                        + "?"
                        + new HistoryQuery(kind, namespace, name, Instant.EPOCH, false, false, 1)
                                .encoded()
                        + "&revision=";
        UndeletePlan first = read(target + revision, UndeletePlan.class);
        var steps = new ArrayList<>(first.steps());
        while (steps.size() < first.total()) {
            UndeletePlan page =
                    read(target + first.revision() + "&from=" + steps.size(), UndeletePlan.class);
            if (page.total() != first.total()
                    || page.revision() != first.revision()
                    || page.steps().isEmpty()) {
                throw new IOException("the plan changed while it was read; run the command again");
            }
            steps.addAll(page.steps());
        }
        return new UndeletePlan(
                first.target(),
                first.revision(),
                first.time(),
                first.notes(),
                steps,
                first.total(),
                first.left(),
                first.complete());
    }

    private <T> T read(String target, Class<T> type) throws IOException, InterruptedException {
        return JsonMapper.shared().treeToValue(readArchive(ApiCall.get(target)), type);
    }

    private JsonNode readArchive(ApiCall call) throws IOException, InterruptedException {
        try {
            return send(archive, call);
        } catch (ApiClientException e) {
            var reasons = new StringJoiner("; ").add(e.getMessage());
            Optional<JsonNode> found =
                    e.isNotFound() || e.isUnavailable()
                            ? readOtherArchives(call, reasons)
                            : Optional.empty();
            return found.orElseThrow(
                    () -> new IOException(HistoryText.printable(reasons.toString()), e));
        }
    }

    /**
     * @param reasons receives why an archive could not be read
     */
    private Optional<JsonNode> readOtherArchives(ApiCall call, StringJoiner reasons)
            throws InterruptedException {
        List<Server> servers;
        try {
            servers = cluster.isPresent() ? cluster.get().servers() : List.of();
        } catch (IOException | ConfigException e) {
            reasons.add("the other servers' archives were not read: " + e.getMessage());
            return Optional.empty();
        }
        for (Server server : servers) {
            ApiTransport other = cluster.orElseThrow().on(server.name());
            try {
                JsonNode found = send(other, call);
                archive = other;
                return Optional.of(found);
            } catch (ApiClientException e) {
                if (!e.isNotFound()) {
                    reasons.add(server.name() + "'s archive was not read: " + e.getMessage());
                }
            }
        }
        return Optional.empty();
    }

    Optional<JsonNode> find(String path) throws InterruptedException {
        try {
            return Optional.of(send(transport, ApiCall.get(path)));
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    JsonNode create(String objectPath, JsonNode object) throws InterruptedException {
        return write(
                "POST",
                objectPath.substring(0, objectPath.lastIndexOf('/')),
                "application/json",
                object);
    }

    /** Sends a merge patch that applies only to the version that was read. */
    JsonNode patch(String path, JsonNode read, ObjectNode patch) throws InterruptedException {
        patch.withObject("/metadata").set("resourceVersion", read.at("/metadata/resourceVersion"));
        return write("PATCH", path, "application/merge-patch+json", patch);
    }

    private JsonNode write(String method, String path, String type, JsonNode body)
            throws InterruptedException {
        var headers = new TreeMap<>(Map.of("accept", "application/json", "content-type", type));
        return send(
                transport,
                new ApiCall(method, path + "?fieldManager=" + MANAGER, headers, Json.write(body)));
    }

    /**
     * @throws ApiClientException also if no response arrives, then with the code 504
     */
    private static JsonNode send(ApiTransport server, ApiCall call) throws InterruptedException {
        try {
            return Json.parseWrapped(new ApiClient(server).send(call));
        } catch (ApiUnreachableException e) {
            throw new ApiClientException(ApiStatus.bare(504, "Timeout", e.getMessage()));
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
