package io.trireme.config.admin;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A cluster that is known by a kubeconfig's one address, which may be the only one in reach.
 *
 * <p>A request for one server goes to that address too, and is forwarded. Only if the address is a
 * server's own do the servers that it reaches stand in for it while it is down.
 */
public final class RemoteCluster implements AdminClient.Connector, ServerDiscovery {
    private final Endpoint named;
    private final Duration timeout;

    /** The named address, and then those that stand in for it. Empty until the first response. */
    private volatile List<URI> addresses = List.of();

    private volatile List<Server> known = List.of();

    /**
     * @param named has one address, with a port
     */
    public RemoteCluster(Endpoint named, Duration timeout) {
        this.named = named;
        this.timeout = timeout;
    }

    @Override
    public Endpoint find() throws IOException, InterruptedException {
        if (!addresses.isEmpty()) {
            return named.at(addresses);
        }
        try {
            var _ = servers();
        } catch (ClientErrorException _) {
            // A user who may not list the servers can still use the named address.
            addresses = named.servers();
        }
        return named;
    }

    @Override
    public List<Server> servers() throws IOException, InterruptedException {
        try {
            known = learn(readCluster());
        } catch (IOException e) {
            // A watch outlasts an outage: the calls to the known servers report it.
            if (known.isEmpty()) {
                throw e;
            }
        }
        return known;
    }

    private List<Server> learn(JsonNode cluster) {
        HostPort entry = HostPort.parse(named.servers().getFirst().toString()).orElseThrow();
        var apis = new TreeMap<String, HostPort>();
        var reported = new ArrayList<HostPort>();
        for (JsonNode server : cluster.path("servers")) {
            HostPort api = HostPort.parse(server.path("apiUrl").asString("")).orElse(entry);
            if (server.path("reachable").asBoolean(false)) {
                reported.add(api);
            } else {
                // This URL may come from a Lease. In a restored copy, that names the original's
                // server.
                HostPort peer =
                        HostPort.parse(server.path("peerAddress").asString("")).orElse(entry);
                api = new HostPort(peer.host(), api.port());
            }
            apis.put(server.path("name").asString(""), api);
        }
        boolean namesServer =
                apis.values().stream()
                        .map(HostPort::socketAddress)
                        .anyMatch(entry.socketAddress()::equals);
        if (namesServer || addresses.size() > 1) {
            addresses =
                    Stream.concat(Stream.of(entry), reported.stream())
                            .distinct()
                            .map(HostPort::url)
                            .toList();
        } else {
            addresses = named.servers();
        }
        var servers = new ArrayList<Server>();
        apis.forEach((name, api) -> {
            var endpoint = new Endpoint(addresses, named.credentials(), Optional.of(name));
            servers.add(new Server(name, api, endpoint, Optional.empty(), ""));
        });
        return servers;
    }

    private JsonNode readCluster() throws IOException, InterruptedException {
        try (var client =
                new AdminClient(addresses.isEmpty() ? named : named.at(addresses), timeout)) {
            return client.get("/trireme/v1/cluster", JsonNode.class);
        } catch (ErrorResponseException e) {
            URI url = named.servers().getFirst();
            if (e.code() == 401) {
                throw new ConfigException(url + " rejects the kubeconfig's credentials", e);
            }
            if (e.code() == 404) {
                throw new ConfigException(url + " is not a Trireme server", e);
            }
            throw e;
        }
    }
}
