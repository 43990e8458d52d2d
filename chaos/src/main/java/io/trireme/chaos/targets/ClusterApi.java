package io.trireme.chaos.targets;

import io.trireme.chaos.history.Endpoints;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Connections to each server of a cluster and to its balancer, and the status routes over them. */
public final class ClusterApi implements AutoCloseable {
    public static final String CLUSTER = "/trireme/v1/cluster";
    public static final String LEADERS = "/trireme/v1/leaders";
    public static final String MEMBERS = "/trireme/v1/members";
    public static final String STATUS = "/trireme/v1/status";

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(90);

    /** While clients write, some entries are always on their way to some server. */
    private static final long LAG_MAX = 50;

    private final Endpoints endpoints;
    private final List<HttpTransport> transports = new ArrayList<>();
    private final Map<String, ApiClient> servers = new TreeMap<>();
    private final Map<String, ApiClient> statusClients = new TreeMap<>();
    private final ApiClient balancer;

    public ClusterApi(Endpoints endpoints) {
        this.endpoints = endpoints;
        for (var server : endpoints.servers().entrySet()) {
            servers.put(server.getKey(), connect(server.getValue(), CALL_TIMEOUT));
            statusClients.put(server.getKey(), connect(server.getValue(), STATUS_TIMEOUT));
        }
        this.balancer = connect(endpoints.balancer(), CALL_TIMEOUT);
    }

    private ApiClient connect(URI address, Duration timeout) {
        var transport =
                new HttpTransport(
                        HttpTransportConfig.of(List.of(address), endpoints.tls())
                                .withLimits(timeout, timeout, IDLE_TIMEOUT));
        transports.add(transport);
        return new ApiClient(transport).withUserAgent("trireme-chaos");
    }

    /** The client of one server, with a timeout of 15 s for each call. */
    public ApiClient of(String server) {
        return servers.get(server);
    }

    /** A server's state; empty if it does not respond within 2 s. */
    public Optional<ServerState> findState(String server) throws InterruptedException {
        try {
            return Optional.of(ServerState.parse(read(statusClients.get(server), STATUS)));
        } catch (ApiUnreachableException _) {
            return Optional.empty();
        }
    }

    /** A server's report on all servers; empty if it gives none within 2 s. */
    public Optional<StatusReport> findReport(String server) throws InterruptedException {
        try {
            ApiResponse response = statusClients.get(server).call(ApiCall.get(CLUSTER));
            return Optional.of(StatusReport.parse(document(response, CLUSTER)));
        } catch (ApiUnreachableException _) {
            return Optional.empty();
        }
    }

    /**
     * @throws ApiUnreachableException if the server does not respond
     */
    public ServerState requireState(String server) throws InterruptedException {
        return ServerState.parse(read(of(server), STATUS));
    }

    /**
     * Checks that the cluster is whole: it has exactly the target's servers, all are ready voters
     * that have caught up, and they agree on a leader for each role.
     *
     * @return the first problem; empty if there is none
     * @throws NotRunException if the credentials are rejected
     */
    public Optional<String> findProblem() throws InterruptedException {
        var states = new ArrayList<ServerState>();
        String asked = "";
        try {
            for (String server : servers.keySet()) {
                asked = server + " at " + endpoints.servers().get(server);
                ServerState state = requireState(server);
                states.add(state);
                Optional<String> problem = problemOf(server, state, states.getFirst());
                if (problem.isPresent()) {
                    return problem;
                }
            }
            asked = "the kubeconfig's address " + endpoints.balancer();
            return problemOfMembers(read(balancer, MEMBERS).path("members"));
        } catch (ApiUnreachableException e) {
            return Optional.of(asked + " does not respond: " + e.getMessage());
        }
    }

    private static Optional<String> problemOf(String server, ServerState state, ServerState first) {
        if (!state.name().equals(server)) {
            return Optional.of("the address of " + server + " leads to " + state.name());
        }
        if (!state.ready()) {
            return Optional.of(server + " is not ready: " + state.reason());
        }
        if (state.loading()) {
            return Optional.of("the informers of " + server + " are still loading");
        }
        if (state.lag() > LAG_MAX) {
            return Optional.of(server + " is " + state.lag() + " entries behind");
        }
        for (Role role : Role.values()) {
            if (!state.leaders().containsKey(role)) {
                return Optional.of(server + " knows no leader of the " + role.label());
            }
        }
        return state.leaders().equals(first.leaders())
                ? Optional.empty()
                : Optional.of(server + " and " + first.name() + " disagree on the leaders");
    }

    private Optional<String> problemOfMembers(JsonNode members) {
        var names = new TreeSet<String>();
        for (JsonNode member : members) {
            String name = member.path("name").asString("");
            if (member.path("role").asString("").equals("learner")) {
                return Optional.of(name + " is a learner");
            }
            names.add(name);
        }
        return names.equals(servers.keySet())
                ? Optional.empty()
                : Optional.of(
                        "the store has the members %s, but the target has %s"
                                .formatted(names, servers.keySet()));
    }

    static Map<String, URI> advertisedAddresses(HttpTransportConfig kubeconfig)
            throws InterruptedException {
        try (var transport = new HttpTransport(kubeconfig)) {
            var addresses = new TreeMap<String, URI>();
            for (JsonNode server : read(new ApiClient(transport), CLUSTER).path("servers")) {
                if (server.hasNonNull("apiUrl")) {
                    addresses.put(
                            server.required("name").asString(),
                            URI.create(server.get("apiUrl").asString()));
                }
            }
            return addresses;
        } catch (ApiUnreachableException e) {
            throw new NotRunException("the cluster does not respond: " + e.getMessage(), e);
        }
    }

    /**
     * Reads a JSON document.
     *
     * @throws ApiUnreachableException if there is no response, or the server is unavailable
     * @throws NotRunException on any other error
     */
    public static JsonNode read(ApiClient client, String path) throws InterruptedException {
        return document(client.call(ApiCall.get(path)), path);
    }

    private static JsonNode document(ApiResponse response, String path) {
        if (response.success()) {
            return JsonMapper.shared().readTree(response.body());
        }
        String message = "GET " + path + " returned " + response.status();
        if (response.status() >= 500 || response.status() == 429) {
            throw ApiUnreachableException.withoutEffect(message, null);
        }
        throw new NotRunException(
                message
                        + (response.status() == 404
                                ? "; upgrade the cluster"
                                : "; use an administrator's kubeconfig"));
    }

    @Override
    public void close() {
        transports.forEach(HttpTransport::close);
    }
}
