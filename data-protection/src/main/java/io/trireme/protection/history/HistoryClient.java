package io.trireme.protection.history;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.text.TerminalText;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.StatusReader;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RemoteCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The calls of {@code trireme history}, {@code undelete} and {@code revert}, made as the user. */
public final class HistoryClient implements AutoCloseable {
    /** The field manager of an object until its undelete is finished. */
    static final String MANAGER = "trireme-undelete";

    /** The reason of a failure after which a request must not go to another server. */
    static final String NO_RESPONSE = "NoResponse";

    /** A server ends a request after a minute. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(70);

    private final ApiTransport transport;
    private final Optional<AdminClient> cluster;

    private final List<SpooledSteps> spools = new ArrayList<>();

    /** A request that each server answers from its own archive. */
    interface Request<T> {
        T sendTo(ApiTransport server) throws IOException, InterruptedException;
    }

    /** A client that reads only the archive of the server that it reaches. */
    public HistoryClient(ApiTransport transport) {
        this(transport, Optional.empty());
    }

    private HistoryClient(ApiTransport transport, Optional<AdminClient> cluster) {
        this.transport = transport;
        this.cluster = cluster;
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
        return read(target(query, showSecrets), ObjectHistory.class);
    }

    /** Returns the whole object as it was at a revision. */
    public JsonNode version(HistoryQuery query, long revision, boolean showSecrets)
            throws IOException, InterruptedException {
        JsonNode response =
                read(target(query, showSecrets) + "&revision=" + revision, JsonNode.class);
        if (!response.has("object")) {
            throw new IOException("the server's release cannot return a whole version; upgrade it");
        }
        return response.get("object");
    }

    private static String target(HistoryQuery query, boolean showSecrets) {
        return (showSecrets ? HistoryRoutes.WITH_SECRETS : HistoryRoutes.HISTORY)
                + "?"
                + query.encoded();
    }

    /**
     * Returns the plan for the query's object, or else for its user.
     *
     * @param revision of the object's version to return to; 0 for the one before the last change
     */
    public RevertPlan planRevert(HistoryQuery query, long revision)
            throws IOException, InterruptedException {
        return read(
                HistoryRoutes.REVERT_PLAN + "?" + query.encoded() + "&revision=" + revision,
                RevertPlan.class);
    }

    public ChangeList list(HistoryQuery query) throws IOException, InterruptedException {
        return read(HistoryRoutes.HISTORY + "?" + query.encoded(), ChangeList.class);
    }

    /**
     * Returns a plan, whose steps can be read until this client is closed.
     *
     * @param revision selects the last deletion that began at or before it; 0 for the last of all
     */
    public UndeletePlan plan(String kind, String namespace, String name, long revision)
            throws IOException, InterruptedException {
        String target =
                HistoryRoutes.UNDELETE_PLAN
                        + "?"
                        + HistoryQuery.of(kind, namespace, name).encoded()
                        + "&revision=";
        Request<UndeletePlan> request = server -> readPlan(server, target + revision);
        UndeletePlan latest = read(request);
        if (!latest.gapFollows()) {
            return latest;
        }
        // Another archive may have a later deletion.
        var unread = new ArrayList<String>();
        for (Archive other : archives(unread)) {
            Optional<UndeletePlan> plan = other.read(request, unread);
            if (plan.isPresent() && plan.get().revision() >= latest.revision()) {
                latest = plan.get();
                if (!latest.gapFollows()) {
                    return latest;
                }
            }
        }
        var notes = new ArrayList<>(latest.notes());
        unread.stream().map(TerminalText::printable).forEach(notes::add);
        return latest.with(notes, latest.steps());
    }

    private UndeletePlan readPlan(ApiTransport server, String target)
            throws IOException, InterruptedException {
        try (ApiStream lines = server.stream(ApiCall.get(target))) {
            byte[] first = lines.nextLine().orElse(new byte[0]);
            if (lines.status() != 200) {
                throw new ApiClientException(
                        StatusReader.read(lines.status(), lines.headers(), first));
            }
            var head = (ObjectNode) Json.parseWrapped(first);
            if (head.path("kind").asString("").equals("Status")) {
                throw new ApiClientException(StatusReader.read(500, lines.headers(), first));
            }
            // Release 0.4.0 sends no UIDs, and the first 8 MiB of steps in this line.
            head.withObject("/namespaceUids");
            JsonNode included = head.replace("steps", head.arrayNode());
            UndeletePlan plan = JsonMapper.shared().treeToValue(head, UndeletePlan.class);
            var steps = SpooledSteps.open(plan.total());
            spools.add(steps);
            for (int i = 0; i < included.size(); i++) {
                steps.put(i, included.get(i));
            }
            while (steps.arrived() < plan.total()) {
                Optional<byte[]> line = lines.nextLine();
                if (line.isEmpty()) {
                    throw new IOException(
                            "the server sent %d of the plan's %d objects; finish any upgrade, and run the command again"
                                    .formatted(steps.arrived(), plan.total()));
                }
                var step = (ObjectNode) Json.parseWrapped(line.get());
                steps.put(step.remove("index").asInt(), step);
            }
            return plan.with(plan.notes(), steps);
        } catch (ApiUnreachableException e) {
            throw failure(e);
        }
    }

    private <T> T read(String target, Class<T> type) throws IOException, InterruptedException {
        return read(
                server -> JsonMapper.shared().treeToValue(send(server, ApiCall.get(target)), type));
    }

    private <T> T read(Request<T> request) throws IOException, InterruptedException {
        try {
            return request.sendTo(transport);
        } catch (ApiClientException e) {
            var reasons = new ArrayList<>(List.of(e.getMessage()));
            if (e.isNotFound() || e.isUnavailable()) {
                for (Archive other : archives(reasons)) {
                    Optional<T> found = other.read(request, reasons);
                    if (found.isPresent()) {
                        return found.get();
                    }
                }
            }
            throw new IOException(TerminalText.printable(String.join("; ", reasons)), e);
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

    /** One server's archive. */
    record Archive(String name, ApiTransport server) {
        /**
         * @param reasons receives why nothing is returned, unless it has that reason already
         * @throws IOException if the server was up and did not respond to the request, which may
         *     end the next server too
         */
        <T> Optional<T> read(Request<T> request, List<String> reasons)
                throws IOException, InterruptedException {
            boolean wasUp = false;
            try {
                var _ = send(server, ApiCall.get("/trireme/v1/status"));
                wasUp = true;
                return Optional.of(request.sendTo(server));
            } catch (ApiClientException e) {
                if (wasUp && (e.code() == 502 || e.code() == 504)) {
                    throw new IOException(
                            TerminalText.printable(
                                    "%s did not respond, so no further server was asked: %s"
                                            .formatted(name, e.getMessage())),
                            e);
                }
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
                objectPath.substring(0, objectPath.lastIndexOf('/')) + "?fieldManager=" + MANAGER,
                "application/json",
                object);
    }

    /** Sends a merge patch that applies only to the version that was read. */
    JsonNode patch(String path, JsonNode read, ObjectNode patch) throws InterruptedException {
        return patch(path, read, patch, MANAGER);
    }

    JsonNode patch(String path, JsonNode read, ObjectNode patch, String manager)
            throws InterruptedException {
        patch.withObject("/metadata").set("resourceVersion", read.at("/metadata/resourceVersion"));
        return write(
                "PATCH", path + "?fieldManager=" + manager, "application/merge-patch+json", patch);
    }

    /** Deletes only the version that was read, and its dependents. */
    void delete(String path, JsonNode read) throws InterruptedException {
        ObjectNode options =
                JsonNodeFactory.instance.objectNode().put("propagationPolicy", "Background");
        options.putObject("preconditions")
                .set("resourceVersion", read.at("/metadata/resourceVersion"));
        var _ = write("DELETE", path, "application/json", options);
    }

    private JsonNode write(String method, String path, String type, JsonNode body)
            throws InterruptedException {
        var headers = new TreeMap<>(Map.of("accept", "application/json", "content-type", type));
        return send(transport, new ApiCall(method, path, headers, Json.write(body)));
    }

    /**
     * @throws ApiClientException also if no response arrives, then with the code 504
     */
    private static JsonNode send(ApiTransport server, ApiCall call) throws InterruptedException {
        try {
            return Json.parseWrapped(new ApiClient(server).send(call));
        } catch (ApiUnreachableException e) {
            throw failure(e);
        }
    }

    private static ApiClientException failure(ApiUnreachableException e) {
        return new ApiClientException(
                ApiStatus.bare(504, e.outcomeUnknown() ? NO_RESPONSE : "Timeout", e.getMessage()));
    }

    @Override
    public void close() throws IOException {
        transport.close();
        for (SpooledSteps spool : spools) {
            spool.close();
        }
    }
}
