package io.trireme.deploy.status;

import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.status.ServerDiscovery.Server;
import io.trireme.deploy.status.ServerStatus.LeaseStatus;
import io.trireme.deploy.status.ServerStatus.Raft;
import io.trireme.deploy.status.ServerStatus.State;
import io.trireme.deploy.status.ServerStatus.Versions;
import io.trireme.store.ClusterVersion;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * Asks every server of a cluster for its status, all at once; a server that does not answer is told
 * apart from a process that is not there.
 */
public final class StatusReader implements AutoCloseable {
    /** More than a server needs: this process has just started, on a machine that may be busy. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ServerDiscovery census;
    private final StatusClient client;

    private StatusReader(ServerDiscovery census, StatusClient client) {
        this.census = census;
        this.client = client;
    }

    /**
     * @param tls the administrator's
     */
    public static StatusReader of(ServerDiscovery servers, SSLContext tls, Duration timeout) {
        return new StatusReader(servers, new StatusClient(tls, timeout));
    }

    /**
     * Of the cluster that a server belongs to.
     *
     * @param tls the administrator's
     */
    public static StatusReader of(ServerConfig config, SSLContext tls) {
        return of(config, tls, TIMEOUT);
    }

    public static StatusReader of(ServerConfig config, SSLContext tls, Duration timeout) {
        var client = new StatusClient(tls, timeout);
        return new StatusReader(ServerDiscovery.of(config, client), client);
    }

    public ClusterStatus read() throws IOException, InterruptedException {
        return read(census.servers(), Map.of());
    }

    /**
     * @param known by name, the servers that are not asked again
     */
    private ClusterStatus read(List<Server> all, Map<String, ServerStatus> known)
            throws IOException, InterruptedException {
        var reads = new ArrayList<Callable<ServerStatus>>();
        for (Server server : all) {
            reads.add(
                    () ->
                            known.containsKey(server.name())
                                    ? known.get(server.name())
                                    : read(server));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var servers = new ArrayList<ServerStatus>();
            for (var future : threads.invokeAll(reads)) {
                servers.add(future.get());
            }
            return ClusterStatus.of(servers);
        } catch (ExecutionException e) {
            throw new IOException("cannot read the status: " + e.getCause().getMessage(), e);
        }
    }

    /**
     * An election may have ended during the wait for a silent server, so the others are asked
     * again.
     */
    private ClusterStatus readCurrent() throws IOException, InterruptedException {
        List<Server> servers = census.servers();
        ClusterStatus status = read(servers, Map.of());
        Map<String, ServerStatus> silent =
                status.servers().stream()
                        .filter(server -> server.state() == State.UNKNOWN)
                        .collect(Collectors.toMap(ServerStatus::name, server -> server));
        return silent.isEmpty() || status.raftLeader().isPresent() ? status : read(servers, silent);
    }

    /** The URLs of all servers, the ready ones first. */
    public List<URI> readApis() throws IOException, InterruptedException {
        return read().servers().stream()
                .sorted(Comparator.comparing(server -> !server.ready()))
                .map(server -> URI.create("https://" + server.apiAddress()))
                .toList();
    }

    /** Like {@link #read()}, with the availability as the Raft leader or another server sees it. */
    public ClusterStatus readWithAvailability() throws IOException, InterruptedException {
        ClusterStatus status = readCurrent();
        Optional<ServerStatus> source =
                Stream.concat(status.raftLeader().stream(), status.servers().stream())
                        .filter(
                                server ->
                                        server.versions()
                                                .filter(
                                                        own ->
                                                                own.server()
                                                                        >= ClusterVersion.REPORTS
                                                                                .value())
                                                .isPresent())
                        .findFirst();
        if (source.isEmpty()) {
            return status;
        }
        Availability availability;
        try {
            availability = Availability.of(call(source.get(), "GET", ClusterRoutes.CLUSTER, ""));
        } catch (IOException | JacksonException e) {
            availability =
                    Availability.unknown(List.of("the HA level is unknown: " + e.getMessage()));
        }
        return new ClusterStatus(status.servers(), status.leaders(), availability);
    }

    private ServerStatus read(Server server) throws InterruptedException {
        if (!server.down().isEmpty()) {
            return unreachable(server, State.DOWN, server.down());
        }
        try {
            JsonNode answer = client.get(server.api(), StatusRoutes.STATUS);
            String name = answer.required("name").asString();
            return name.equals(server.name())
                    ? parse(server, answer)
                    : unreachable(
                            server,
                            State.UNKNOWN,
                            "API address unknown: " + name + " responds at that address");
        } catch (StatusClient.RefusedException e) {
            return unreachable(server, State.DOWN, e.getMessage());
        } catch (IOException | JacksonException e) {
            return unreachable(server, State.UNKNOWN, e.getMessage());
        }
    }

    /** Whether each member votes, by name, as a server knows them. */
    public SortedMap<String, Boolean> voters(ServerStatus server)
            throws IOException, InterruptedException {
        var voters = new TreeMap<String, Boolean>();
        for (JsonNode member : client.get(api(server), ClusterRoutes.MEMBERS).path("members")) {
            voters.put(
                    member.path("name").asString(""),
                    !member.path("role").asString("").equals("learner"));
        }
        return voters;
    }

    /** Has the Raft leader raise the cluster version, and returns that. */
    public int finishUpgrade(ServerStatus leader) throws IOException, InterruptedException {
        try {
            return client.send("POST", api(leader), StatusRoutes.UPGRADE, "")
                    .required("clusterVersion")
                    .asInt();
        } catch (StatusClient.NoResponseException e) {
            throw new IOException(
                    "%s: %s; whether the version was raised is unknown, see trireme status"
                            .formatted(leader.name(), e.getMessage()),
                    e);
        } catch (IOException e) {
            throw new IOException(leader.name() + ": " + e.getMessage(), e);
        }
    }

    /** Sends a request to one server, whose name an error begins with. */
    public JsonNode call(ServerStatus server, String method, String path, String body)
            throws IOException, InterruptedException {
        try {
            return client.send(method, api(server), path, body);
        } catch (IOException e) {
            throw new IOException(server.name() + ": " + e.getMessage(), e);
        }
    }

    private static HostPort api(ServerStatus server) {
        return HostPort.parse(server.apiAddress()).orElseThrow();
    }

    private static ServerStatus unreachable(Server server, State state, String reason) {
        return ServerStatus.unreachable(
                server.name(), server.pid(), server.api().toString(), state, reason);
    }

    private static Versions versions(JsonNode root) {
        if (!root.has("version")) {
            return Versions.FIRST_RELEASE;
        }
        return new Versions(
                root.required("version").asInt(),
                root.required("clusterVersion").asInt(),
                Optional.of(
                        root.path("activities").valueStream().map(JsonNode::asString).toList()));
    }

    private static ServerStatus parse(Server server, JsonNode root) {
        var raft = root.required("raft");
        SortedMap<String, LeaseStatus> leases = new TreeMap<>();
        root.required("leases")
                .forEachEntry(
                        (name, lease) ->
                                leases.put(
                                        name,
                                        new LeaseStatus(
                                                lease.path("holder").asString(""),
                                                lease.path("lapsed").asBoolean(false),
                                                lease.path("since").asString(""),
                                                lease.path("renewed").asString(""),
                                                lease.path("transitions").asInt(0))));
        return new ServerStatus(
                server.name(),
                Optional.of(root.required("pid").asLong()),
                server.api().toString(),
                root.required("ready").asBoolean(),
                root.path("reason").asString(""),
                Optional.of(
                        new Raft(
                                raft.required("role").asString(),
                                raft.required("term").asLong(),
                                raft.path("leader").asString(""),
                                Duration.ofMillis(raft.path("lastContactMillis").asLong(0)),
                                raft.required("appliedIndex").asLong(),
                                raft.required("lag").asLong(),
                                raft.required("revision").asLong(),
                                raft.path("full").asBoolean(false))),
                leases,
                State.UP,
                Optional.of(versions(root)),
                root.path("secretsUnencrypted").asString(""),
                root.has("health")
                        ? ReportExchange.fromTree(root.get("health"), HealthFindings.class)
                        : HealthFindings.NONE);
    }

    @Override
    public void close() {
        client.close();
    }
}
