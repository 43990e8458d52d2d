package io.trireme.deploy.status;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.status.ServerDiscovery.Server;
import io.trireme.deploy.status.ServerStatus.LeaseStatus;
import io.trireme.deploy.status.ServerStatus.Raft;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLContext;

/**
 * Asks every server of a cluster for its status, all at once; a server that does not answer is told
 * apart from a process that is not there.
 */
public final class StatusReader implements AutoCloseable {
    private final ServerDiscovery census;
    private final StatusClient client;

    private StatusReader(ServerDiscovery census, StatusClient client) {
        this.census = census;
        this.client = client;
    }

    /**
     * Of a local cluster.
     *
     * @param tls the administrator's
     */
    public static StatusReader of(LocalCluster cluster, SSLContext tls) {
        return new StatusReader(ServerDiscovery.of(cluster), new StatusClient(tls));
    }

    /**
     * Of the cluster that a server belongs to.
     *
     * @param tls the administrator's
     */
    public static StatusReader of(ServerConfig config, SSLContext tls) {
        var client = new StatusClient(tls);
        return new StatusReader(ServerDiscovery.of(config, client), client);
    }

    public ClusterStatus read() throws IOException, InterruptedException {
        var reads =
                census.servers().stream()
                        .map(server -> (Callable<ServerStatus>) () -> read(server))
                        .toList();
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

    private ServerStatus read(Server server) throws InterruptedException {
        if (!server.down().isEmpty()) {
            return down(server, server.down());
        }
        try {
            JsonNode answer = client.get(server.api(), StatusRoutes.STATUS);
            String name = answer.required("name").asString();
            return name.equals(server.name())
                    ? parse(server, answer)
                    : down(server, "API address unknown: " + name + " responds at that address");
        } catch (IOException | JacksonException e) {
            return down(server, e.getMessage());
        }
    }

    private static ServerStatus down(Server server, String reason) {
        return new ServerStatus(
                server.name(),
                server.pid(),
                server.api().toString(),
                false,
                reason,
                Optional.empty(),
                new TreeMap<>());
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
                leases);
    }

    @Override
    public void close() {
        client.close();
    }
}
