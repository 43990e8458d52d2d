package io.trireme.machine.host.upgrade;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.HostPort;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.host.Host;
import io.trireme.operations.upgrade.UpgradeClient;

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
