package io.trireme.deploy.localnodes;

import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.cluster.AddressPlan;
import io.trireme.deploy.cluster.ClusterProcesses;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.HostPort;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * A TCP relay from the host's loopback into the cluster's network namespace, for the balancer and
 * each server's Kubernetes and etcd API. It gives the host access without an interface or a route.
 */
public final class PortRelay implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PortRelay.class);
    private static final int CONNECTIONS_MAX = 2048;
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int BACKLOG = 1024;
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

    private final NamespaceSockets sockets;
    private final List<ServerSocketChannel> listeners = new ArrayList<>();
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
        var listener = ServerSocketChannel.open(StandardProtocolFamily.INET);
        listeners.add(listener);
        try {
            listener.bind(outside.socketAddress(), BACKLOG);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + outside + ": " + e.getMessage(), e);
        }
        log.atInfo().addKeyValue("from", outside).addKeyValue("to", inside).log("forwarding");
        Thread.ofVirtual()
                .name("relay-accept-" + outside.port())
                .start(() -> accept(listener, inside));
    }

    private void accept(ServerSocketChannel listener, HostPort inside) {
        try {
            while (listener.isOpen()) {
                acceptOne(listener, inside);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void acceptOne(ServerSocketChannel listener, HostPort inside)
            throws InterruptedException {
        try {
            SocketChannel client = listener.accept();
            if (capacity.tryAcquire()) {
                Thread.ofVirtual().name("relay-up").start(() -> serve(client, inside));
            } else {
                log.atWarn().addKeyValue("limit", CONNECTIONS_MAX).log("connection limit reached");
                client.close();
            }
        } catch (IOException e) {
            if (listener.isOpen()) {
                log.atWarn().setCause(e).log("cannot accept a connection");
                Thread.sleep(ACCEPT_PAUSE);
            }
        }
    }

    private void serve(SocketChannel client, HostPort inside) {
        try (client;
                var server = sockets.create()) {
            server.connect(inside.socketAddress());
            Thread down = Thread.ofVirtual().name("relay-down").start(() -> copy(server, client));
            copy(client, server);
            down.join();
        } catch (IOException e) {
            log.atDebug().addKeyValue("to", inside).setCause(e).log("cannot connect");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            capacity.release();
        }
    }

    /** Copies one direction to its end. A reset closes both directions. */
    private static void copy(SocketChannel from, SocketChannel to) {
        try {
            to.setOption(StandardSocketOptions.TCP_NODELAY, true);
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (from.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
            }
            to.shutdownOutput();
        } catch (IOException reset) {
            try (from;
                    to) {
                log.atDebug().setCause(reset).log("connection reset");
            } catch (IOException e) {
                log.atDebug().setCause(e).log("cannot close a connection");
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocketChannel listener : listeners) {
            listener.close();
        }
        sockets.close();
    }
}
