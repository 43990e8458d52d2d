package io.trireme.machine.localnodes;

import io.trireme.config.HostPort;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.AddressPlan;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * A TCP relay from the host's loopback into the cluster's network namespace, for the balancer and
 * each server's Kubernetes and etcd API. It gives the host access without an interface or a route.
 */
public final class PortRelay implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 2048;

    private final NamespaceSockets sockets;
    private final List<RelayedPort> ports = new ArrayList<>();
    private final Semaphore capacity = new Semaphore(CONNECTIONS_MAX);

    private PortRelay(NamespaceSockets sockets) {
        this.sockets = sockets;
    }

    /**
     * @throws IOException if a port is in use
     */
    public static PortRelay open(LocalCluster cluster) throws IOException, InterruptedException {
        ProcessHandle network =
                cluster.processes()
                        .find(ClusterProcesses.NETWORK)
                        .orElseThrow(
                                () -> new RejectedException("the cluster's network is not up"));
        var relay = new PortRelay(NamespaceSockets.open(Namespaces.of(network).network()));
        var layout = cluster.layout();
        try {
            relay.forward(layout.balancer(), layout.balancer());
            for (var server : layout.servers()) {
                relay.forward(server.etcd().orElseThrow(), server.etcd().orElseThrow());
                relay.forward(server.api(), new AddressPlan(layout).api(server));
            }
        } catch (IOException e) {
            relay.close();
            throw e;
        }
        return relay;
    }

    private void forward(HostPort outside, HostPort inside) throws IOException {
        ports.add(RelayedPort.open(outside, inside, sockets::create, capacity));
    }

    @Override
    public void close() throws IOException {
        for (RelayedPort port : ports) {
            port.close();
        }
        sockets.close();
    }
}
