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
        var unread = new ArrayList<String>();
        UndeletePlan first = latestPlan(target + revision, unread);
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
        var notes = new ArrayList<>(first.notes());
        if (first.gapFollows()) {
            unread.stream().map(HistoryText::printable).forEach(notes::add);
        }
        return new UndeletePlan(
                first.target(),
                first.revision(),
                first.time(),
                notes,
                steps,
                first.total(),
                first.left(),
                first.complete());
    }

    /** Returns a plan's first page, from another archive if this one may lack a later deletion. */
    private UndeletePlan latestPlan(String target, List<String> reasons)
            throws IOException, InterruptedException {
        UndeletePlan latest = read(target, UndeletePlan.class);
        if (!latest.gapFollows()) {
            return latest;
        }
        for (Archive other : archives(reasons)) {
            Optional<UndeletePlan> plan = other.read(target, UndeletePlan.class, reasons);
            if (plan.isPresent() && plan.get().revision() >= latest.revision()) {
                latest = plan.get();
                archive = other.server();
                if (!latest.gapFollows()) {
                    break;
                }
            }
        }
        return latest;
    }

    private <T> T read(String target, Class<T> type) throws IOException, InterruptedException {
        try {
            return get(archive, target, type);
        } catch (ApiClientException e) {
            var reasons = new ArrayList<>(List.of(e.getMessage()));
            if (e.isNotFound() || e.isUnavailable()) {
                for (Archive other : archives(reasons)) {
                    Optional<T> found = other.read(target, type, reasons);
                    if (found.isPresent()) {
                        archive = other.server();
                        return found.get();
                    }
                }
            }
            throw new IOException(HistoryText.printable(String.join("; ", reasons)), e);
        }
    }

    private List<Archive> archives(List<String> reasons) throws InterruptedException {
        if (cluster.isEmpty()) {
            return List.of();
        }
        try {
            return cluster.get().servers().stream()
                    .map(server -> new Archive(server.name(), cluster.get().on(server.name())))
                    .toList();
        } catch (IOException | ConfigException e) {
            reasons.add("the other servers' archives were not read: " + e.getMessage());
            return List.of();
        }
    }

    private record Archive(String name, ApiTransport server) {
        /**
         * @param reasons receives why nothing is returned, unless it has that reason already
         */
        <T> Optional<T> read(String target, Class<T> type, List<String> reasons)
                throws InterruptedException {
            try {
                return Optional.of(get(server, target, type));
            } catch (ApiClientException e) {
                // After a semicolon, each server says when its own archive begins.
                String cause = e.getMessage().split(";", 2)[0];
                if (!e.isNotFound()) {
                    reasons.add(name + "'s archive was not read: " + e.getMessage());
                } else if (reasons.stream().noneMatch(reason -> reason.contains(cause))) {
                    reasons.add("on " + name + ", " + e.getMessage());
                }
                return Optional.empty();
            }
        }
    }

    private static <T> T get(ApiTransport server, String target, Class<T> type)
            throws InterruptedException {
        return JsonMapper.shared().treeToValue(send(server, ApiCall.get(target)), type);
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
