package io.trireme.deploy.host.upgrade;

import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.admin.Endpoint;
import io.trireme.deploy.cluster.ClusterLayout;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ConfigSource;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.host.Host;
import io.trireme.deploy.upgrade.UpgradeClient;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** A write through the machine's own server, or on a worker a call to any server. */
final class ClusterProbe implements Watchdog.Probe {
    private final Host host;
    private final UpgradeClient client;

    ClusterProbe(Host host) {
        this.host = host;
        this.client =
                new UpgradeClient(
                        new AdminClient(
                                host.serverConfig().isPresent()
                                        ? this::findOwnServer
                                        : host.connector()));
    }

    @Override
    public boolean run(Trial trial) throws IOException, InterruptedException {
        try {
            return client.probe(trial.operation(), trial.wentBack());
        } catch (ConfigException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The servers of a local cluster may listen in a network of their own. */
    private Endpoint findOwnServer() throws IOException {
        var config = new ConfigSource(host.serverConfig().orElseThrow(), List.of()).loadForAccess();
        HostPort api = config.ownApi();
        if (host.localCluster().isPresent()) {
            for (var server :
                    ClusterLayout.find(host.localCluster().get()).orElseThrow().servers()) {
                api = server.name().equals(host.name()) ? server.api() : api;
            }
        }
        return Endpoint.asAdmin(api, config.pkiDir());
    }
}
