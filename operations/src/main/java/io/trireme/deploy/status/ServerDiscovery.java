package io.trireme.deploy.status;

import io.trireme.deploy.address.Membership;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which servers a cluster has, and where their APIs are. */
public interface ServerDiscovery {
    List<Server> servers() throws IOException, InterruptedException;

    /**
     * A server that may be asked.
     *
     * @param pid its process, if that is known to run on this machine
     * @param down why it need not be asked; empty: it may answer
     */
    record Server(String name, HostPort api, Optional<Long> pid, String down) {}

    /**
     * Those that the server of a configuration knows, without a quorum too; while it does not
     * answer, those of the configuration. An API server is looked for where its store member is, at
     * the port that is the same on all servers.
     */
    static ServerDiscovery of(ServerConfig config, StatusClient client) {
        HostPort own = config.ownApi();
        return () -> {
            var apis = new TreeMap<String, HostPort>();
            members(config, own, client)
                    .forEach(
                            (name, member) ->
                                    apis.put(
                                            name,
                                            new HostPort(
                                                    member.host(), config.apiAdvertise().port())));
            apis.put(config.name(), own);
            return apis.entrySet().stream()
                    .map(one -> new Server(one.getKey(), one.getValue(), Optional.empty(), ""))
                    .toList();
        };
    }

    private static SortedMap<String, HostPort> members(
            ServerConfig config, HostPort own, StatusClient client) throws InterruptedException {
        JsonNode answer;
        try {
            answer = client.get(own, ClusterRoutes.MEMBERS);
        } catch (IOException _) {
            // Its own line of the status will say why.
            return Membership.peers(config);
        }
        var members = new TreeMap<String, HostPort>();
        for (JsonNode member : answer.path("members")) {
            HostPort.parse(member.path("address").asString(""))
                    .ifPresent(address -> members.put(member.path("name").asString(""), address));
        }
        return members;
    }
}
