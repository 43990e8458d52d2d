package io.trireme.chaos.life.steps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.LocalMachines;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;

/** The API, with the administrator's present credentials. Any thread may use it. */
final class AdminApi implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LocalMachines cluster;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<URI, ApiClient> clients = new TreeMap<>();
    private final Queue<HttpTransport> transports = new ConcurrentLinkedQueue<>();
    private String credentials = "";

    /** Null until the first call. */
    private Endpoints endpoints;

    AdminApi(LocalMachines cluster) {
        this.cluster = cluster;
    }

    /** Keeps the last credentials while a restore has deleted their files. */
    Endpoints endpoints() throws IOException {
        lock.lock();
        try {
            String found =
                    Files.readString(cluster.pki().resolve("ca.crt"))
                            + Files.readString(cluster.pki().resolve("admin.crt"))
                            + Files.readString(cluster.pki().resolve("admin.key"));
            if (!found.equals(credentials)) {
                endpoints = cluster.readEndpoints();
                credentials = found;
                clients.clear();
            }
            return endpoints;
        } catch (NoSuchFileException e) {
            return Optional.ofNullable(endpoints).orElseThrow(() -> e);
        } finally {
            lock.unlock();
        }
    }

    ApiClient balancer() throws IOException {
        return connect(endpoints().balancer());
    }

    private ApiClient connect(URI address) {
        lock.lock();
        try {
            return clients.computeIfAbsent(
                    address,
                    _ -> {
                        var transport =
                                new HttpTransport(
                                        HttpTransportConfig.of(List.of(address), endpoints.tls())
                                                .withLimits(TIMEOUT, TIMEOUT, Retries.PATIENCE));
                        transports.add(transport);
                        return new ApiClient(transport).withUserAgent("trireme-chaos");
                    });
        } finally {
            lock.unlock();
        }
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return get(balancer(), path);
    }

    JsonNode get(LocalMachine server, String path) throws IOException, InterruptedException {
        return get(connect(endpoints().servers().get(server.name())), path);
    }

    private static JsonNode get(ApiClient client, String path)
            throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(call(client, ApiCall.get(path), Set.of()).body());
    }

    /** Returns the HTTP status, which is a success or one of those accepted. */
    int send(String method, String path, Map<String, ?> body, Integer... accepted)
            throws IOException, InterruptedException {
        var call =
                new ApiCall(
                        method,
                        path,
                        new TreeMap<>(Map.of("content-type", "application/json")),
                        JsonMapper.shared().writeValueAsBytes(body));
        return call(balancer(), call, Set.of(accepted)).status();
    }

    void createNamespace(String name) throws IOException, InterruptedException {
        Retries.require(() ->
                send("POST", "/api/v1/namespaces", Map.of("metadata", Map.of("name", name)), 409));
    }

    /** The names of the objects in a list. */
    List<String> names(String path) throws IOException, InterruptedException {
        return get(path)
                .path("items")
                .valueStream()
                .map(item -> item.at("/metadata/name").asString())
                .toList();
    }

    private static ApiResponse call(ApiClient client, ApiCall call, Set<Integer> accepted)
            throws IOException, InterruptedException {
        String request = call.method() + " " + call.pathAndQuery();
        try {
            ApiResponse response = client.call(call);
            if (response.success() || accepted.contains(response.status())) {
                return response;
            }
            throw new IOException(
                    request
                            + " returned "
                            + response.status()
                            + ": "
                            + new String(response.body(), UTF_8).strip());
        } catch (ApiUnreachableException e) {
            throw new IOException(request + ": " + e.getMessage(), e);
        }
    }

    void requireReady(LocalMachine server) throws IOException, InterruptedException {
        if (!server.server().isRunning()) {
            throw new IOException(server + " does not run: " + server.server().lastMessage());
        }
        JsonNode status = get(server, ClusterApi.STATUS);
        Retries.expect(
                status.path("ready").asBoolean(false),
                server + " is not ready: " + status.path("reason").asString(""));
    }

    /** The members by name, according to the Raft leader; empty if none responds. */
    Optional<Map<String, JsonNode>> findMembers() throws InterruptedException {
        for (LocalMachine server : cluster.servers()) {
            try {
                var members = new TreeMap<String, JsonNode>();
                get(server, ClusterApi.MEMBERS)
                        .path("members")
                        .forEach(member -> members.put(member.required("name").asString(), member));
                if (members.containsKey(server.name())
                        && members.get(server.name()).path("role").asString("").equals("leader")) {
                    return Optional.of(members);
                }
            } catch (IOException _) {
                // Another server may be the leader.
            }
        }
        return Optional.empty();
    }

    /** The operation that is being done or undone. */
    Optional<JsonNode> findActiveOperation() throws IOException, InterruptedException {
        return Optional.of(lastOperation())
                .filter(operation ->
                        Set.of("RUNNING", "UNDOING")
                                .contains(operation.at("/progress/phase").asString("")));
    }

    JsonNode lastOperation() throws IOException, InterruptedException {
        return get("/trireme/v1/operations").path("operation");
    }

    @Override
    public void close() {
        transports.forEach(HttpTransport::close);
    }
}
