package io.trireme.node.proxy;

import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpResponse;
import io.trireme.client.ObjectKey;
import io.trireme.node.http.HttpPort;
import io.trireme.node.proxy.ServicePlan.HealthCheck;

import tools.jackson.databind.node.JsonNodeFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The health check node ports, at which a load balancer asks whether this node has a ready endpoint
 * of a Service. Only the proxy's thread calls the methods.
 */
final class HealthCheckServers implements AutoCloseable {

    private record Status(ObjectKey service, int localEndpoints) {}

    private final EventLoopGroup eventLoops;
    private final InetAddress bindAddress;
    private final BooleanSupplier proxyHealthy;
    private final Map<ObjectKey, HealthCheck> checks = new HashMap<>();
    private final Map<Integer, HttpPort> listeners = new HashMap<>();

    /** By port. The event loops read it. */
    private volatile Map<Integer, Status> statuses = Map.of();

    HealthCheckServers(
            EventLoopGroup eventLoops, InetAddress bindAddress, BooleanSupplier proxyHealthy) {
        this.eventLoops = eventLoops;
        this.bindAddress = bindAddress;
        this.proxyHealthy = proxyHealthy;
    }

    /**
     * Takes over the health checks of Services whose rules are in the kernel.
     *
     * @param all whether the plans are those of all Services
     */
    void update(Map<ObjectKey, ServicePlan> plans, boolean all) throws InterruptedException {
        if (all) {
            checks.clear();
        }
        plans.forEach((service, plan) ->
                checks.compute(service, (_, _) -> plan.healthCheck().orElse(null)));
        var byPort = new HashMap<Integer, Status>();
        checks.forEach((service, check) ->
                byPort.put(check.port(), new Status(service, check.localEndpoints())));
        statuses = byPort;
        listeners.forEach((port, listener) -> {
            if (!byPort.containsKey(port)) {
                listener.close();
            }
        });
        listeners.keySet().retainAll(byPort.keySet());
        listen();
    }

    /**
     * Opens the ports that are not open yet. One that is in use is tried again at the next call.
     */
    void listen() throws InterruptedException {
        for (int port : statuses.keySet()) {
            listeners.computeIfAbsent(port, this::newListener).listen();
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(HttpPort::close);
        listeners.clear();
    }

    private HttpPort newListener(int port) {
        return new HttpPort(
                eventLoops, new InetSocketAddress(bindAddress, port), _ -> response(port));
    }

    private FullHttpResponse response(int port) {
        Status current = statuses.get(port);
        if (current == null) {
            return HttpPort.notFound();
        }
        boolean healthy = proxyHealthy.getAsBoolean();
        var json = JsonNodeFactory.instance.objectNode();
        json.putObject("service")
                .put("namespace", current.service().namespace())
                .put("name", current.service().name());
        json.put("localEndpoints", current.localEndpoints()).put("serviceProxyHealthy", healthy);
        var response = HttpPort.health(healthy && current.localEndpoints() > 0, json);
        response.headers().setInt("X-Load-Balancing-Endpoint-Weight", current.localEndpoints());
        return response;
    }
}
