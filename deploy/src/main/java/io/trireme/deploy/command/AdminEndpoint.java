package io.trireme.deploy.command;

import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.DefaultRoute;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.ClusterPki;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The API of the cluster that a command works on, and the directory with its certificates.
 *
 * @param dialled where this machine reaches the servers
 * @param advertised where other machines reach them
 */
record AdminEndpoint(Path pkiDir, List<HostPort> dialled, List<HostPort> advertised) {
    static AdminEndpoint of(RunningCluster cluster) throws IOException {
        Optional<ServerConfig> server = cluster.server();
        if (server.isPresent()) {
            return new AdminEndpoint(
                    server.get().pkiDir(),
                    List.of(server.get().apiBind().reachedHere()),
                    List.of(advertised(server.get())));
        }
        LocalCluster local = cluster.local();
        var servers = local.layout().servers().stream().map(ClusterLayout.Member::api).toList();
        return new AdminEndpoint(local.admin().ca().getParent(), servers, servers);
    }

    private static HostPort advertised(ServerConfig server) {
        HostPort api = server.apiAdvertise();
        if (!api.isEverywhere()) {
            return api;
        }
        return DefaultRoute.address(server.serviceFamily())
                .map(address -> new HostPort(address.getHostAddress().split("%", 2)[0], api.port()))
                .orElse(api.reachedHere());
    }

    Path ca() {
        return ClusterPki.admin(pkiDir).ca();
    }
}
