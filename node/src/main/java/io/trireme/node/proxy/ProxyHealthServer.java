package io.trireme.node.proxy;

import io.netty.handler.codec.http.FullHttpResponse;
import io.trireme.node.NodeContext;
import io.trireme.node.http.HttpPort;

import tools.jackson.databind.node.JsonNodeFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The listeners of {@link ProxyPorts}. Only the proxy's thread calls the methods. */
final class ProxyHealthServer implements AutoCloseable {
    /**
     * The proxy's state at one moment.
     *
     * @param nodeEligible false if the node is about to be removed (KEP-3836)
     */
    record State(boolean healthy, boolean nodeEligible, Instant lastUpdated) {}

    private final InstantSource clock;
    private final Supplier<State> state;
    private final List<HttpPort> listeners = new ArrayList<>();

    ProxyHealthServer(
            NodeContext context, InetAddress bindAddress, ProxyPorts ports, Supplier<State> state) {
        this.clock = context.clock();
        this.state = state;
        if (ports.health() != 0) {
            var address = new InetSocketAddress(bindAddress, ports.health());
            listeners.add(new HttpPort(context.eventLoops(), address, this::health));
        }
        if (ports.status() != 0) {
            var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), ports.status());
            listeners.add(new HttpPort(context.eventLoops(), address, this::status));
        }
    }

    /** Opens the ports that are not open yet. */
    void listen() throws InterruptedException {
        for (HttpPort listener : listeners) {
            listener.listen();
        }
    }

    private FullHttpResponse health(String path) {
        State current = state.get();
        var json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("lastUpdated", current.lastUpdated().toString())
                        .put("currentTime", clock.instant().toString())
                        .put("healthy", current.healthy());
        return switch (path) {
            case "/livez" -> HttpPort.health(current.healthy(), json);
            case "/healthz" ->
                    HttpPort.health(
                            current.healthy() && current.nodeEligible(),
                            json.put("nodeEligible", current.nodeEligible()));
            default -> HttpPort.notFound();
        };
    }

    private FullHttpResponse status(String path) {
        return path.equals("/proxyMode") ? HttpPort.text(200, "nftables") : health(path);
    }

    @Override
    public void close() {
        listeners.forEach(HttpPort::close);
    }
}
