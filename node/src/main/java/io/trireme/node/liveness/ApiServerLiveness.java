package io.trireme.node.liveness;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.informer.EventHandler;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.AgentWatch;
import io.trireme.node.ApiEndpoints;
import io.trireme.node.NodeContext;
import io.trireme.node.task.Deadline;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.client.ServerVerifier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The part of the agent that probes the endpoints of the Service {@code kubernetes} for pods. */
public final class ApiServerLiveness implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ApiServerLiveness.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(750);

    /** In a large cluster the interval grows, so that a server gets 200 probes a second at most. */
    private static final Duration INTERVAL_PER_NODE = Duration.ofMillis(5);

    /**
     * The other servers may take a silent one out of the endpoints before its probe has timed out.
     */
    private static final Duration AFTER_LEAVING = Duration.ofSeconds(10);

    /** Takes the addresses of the failing servers after each change. It must not block. */
    @FunctionalInterface
    public interface Listener {
        /**
         * @param avoided the servers that should get no new connection
         * @param silent those whose connections should be ended
         */
        void accept(Set<InetAddress> avoided, Set<InetAddress> silent);
    }

    private final ClientTls tls;
    private final Duration timeout;
    private final Listener listener;
    private volatile Duration interval = INTERVAL_MIN;

    // Guarded by this.
    private final Map<InetSocketAddress, BackgroundLoop> probes = new HashMap<>();
    private final Map<InetSocketAddress, Deadline> leaving = new HashMap<>();
    private final ApiServerStates states;
    private boolean closed;

    private ApiServerLiveness(ClientTls tls, Duration timeout, Listener listener) {

        this.tls = tls;
        this.timeout = timeout;
        this.listener = listener;
        this.states = new ApiServerStates(timeout);
    }

    /** Starts probing, and returns at once. */
    public static ApiServerLiveness open(
            NodeContext context, Supplier<List<X509Certificate>> cas, Listener listener) {
        return open(
                context,
                ClientTls.verifying(new ServerVerifier(cas, context.clock())),
                TIMEOUT,
                listener);
    }

    static ApiServerLiveness open(
            NodeContext context, ClientTls tls, Duration timeout, Listener listener) {
        var liveness = new ApiServerLiveness(tls, timeout, listener);
        context.informer(AgentWatch.PEERS).addHandler(liveness.new NodeCount());
        context.informer(AgentWatch.API_SERVERS).addHandler(liveness.new Endpoints());
        return liveness;
    }

    private synchronized void follow(Set<InetSocketAddress> servers) {
        if (closed) {
            return;
        }
        leaving.keySet().removeAll(servers);
        Sets.difference(probes.keySet(), servers)
                .forEach(gone -> leaving.putIfAbsent(gone, Deadline.in(AFTER_LEAVING)));
        for (var added : Sets.difference(servers, probes.keySet()).immutableCopy()) {
            var probe =
                    new ApiServerProbe(
                            added, tls, timeout, () -> interval, state -> found(added, state));
            probes.put(added, BackgroundLoop.restarting("api-server-probe", probe::run).start());
        }
    }

    private synchronized void found(InetSocketAddress server, ApiServerProbe.State state) {
        if (closed || !probes.containsKey(server)) {
            return;
        }
        if (leaving.containsKey(server) && leaving.get(server).passed()) {
            leaving.remove(server);
            probes.remove(server).stop();
            states.remove(server.getAddress());
        } else if (states.put(server.getAddress(), state, System.nanoTime(), interval)) {
            log.atInfo()
                    .addKeyValue("server", server)
                    .addKeyValue("state", state)
                    .log("API server probed");
        } else {
            return;
        }
        listener.accept(states.avoided(), states.silent());
    }

    @Override
    public void close() {
        List<BackgroundLoop> running;
        synchronized (this) {
            closed = true;

            running = List.copyOf(probes.values());
        }
        running.forEach(BackgroundLoop::close);
    }

    private final class Endpoints implements EventHandler<EndpointSlice> {
        @Override
        public void added(EndpointSlice slice) {
            Set<InetSocketAddress> servers = ApiEndpoints.in(slice);
            // With one server, pods have nowhere else to go.
            follow(servers.size() > 1 ? servers : Set.of());
        }

        @Override
        public void updated(EndpointSlice before, EndpointSlice after) {
            added(after);
        }

        @Override
        public void deleted(EndpointSlice slice) {
            follow(Set.of());
        }
    }

    private final class NodeCount implements EventHandler<Node> {
        private int count;

        @Override
        public void added(Node node) {
            changeBy(1);
        }

        @Override
        public void updated(Node before, Node after) {}

        @Override
        public void deleted(Node node) {
            changeBy(-1);
        }

        private void changeBy(int delta) {
            count += delta;
            interval = Comparators.max(INTERVAL_MIN, INTERVAL_PER_NODE.multipliedBy(count));
        }
    }
}
