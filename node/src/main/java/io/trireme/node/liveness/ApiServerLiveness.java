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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The part of the agent that probes the endpoints of the Service {@code kubernetes} for pods. */
public final class ApiServerLiveness implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ApiServerLiveness.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(750);

    /** In a large cluster the interval grows, so that a server gets 200 probes a second at most. */
    private static final Duration INTERVAL_PER_NODE = Duration.ofMillis(5);

    /** Takes the addresses of the failing servers after each change. It must not block. */
    @FunctionalInterface
    public interface Listener {
        /**
         * @param avoided the servers that should get no new connection; empty if none is ready
         * @param silent those of them whose connections should be ended
         */
        void accept(Set<InetAddress> avoided, Set<InetAddress> silent);
    }

    private final ClientTls tls;
    private final Duration timeout;
    private final Listener listener;
    private volatile Duration interval = INTERVAL_MIN;

    // Guarded by this.
    private final Map<InetSocketAddress, BackgroundLoop> probes = new HashMap<>();
    private final Map<InetSocketAddress, ApiServerProbe.State> states = new HashMap<>();
    private boolean closed;

    private ApiServerLiveness(ClientTls tls, Duration timeout, Listener listener) {

        this.tls = tls;
        this.timeout = timeout;
        this.listener = listener;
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
        for (var gone : Sets.difference(probes.keySet(), servers).immutableCopy()) {
            probes.remove(gone).stop();
            states.remove(gone);
        }
        for (var added : Sets.difference(servers, probes.keySet()).immutableCopy()) {
            var probe =
                    new ApiServerProbe(
                            added, tls, timeout, () -> interval, state -> found(added, state));
            // A server adds itself to the endpoints once it is ready.
            states.put(added, ApiServerProbe.State.READY);
            probes.put(added, BackgroundLoop.restarting("api-server-probe", probe::run).start());
        }
        publish();
    }

    private synchronized void found(InetSocketAddress server, ApiServerProbe.State state) {
        var before = states.replace(server, state);
        if (before != null && before != state) {
            log.atInfo()
                    .addKeyValue("server", server)
                    .addKeyValue("state", state)
                    .log("API server's state changed");
            publish();
        }
    }

    private void publish() {
        if (states.containsValue(ApiServerProbe.State.READY)) {
            listener.accept(
                    addresses(state -> state != ApiServerProbe.State.READY),
                    addresses(state -> state == ApiServerProbe.State.SILENT));
        } else {
            listener.accept(Set.of(), Set.of());
        }
    }

    private Set<InetAddress> addresses(Predicate<ApiServerProbe.State> wanted) {
        return states.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .map(entry -> entry.getKey().getAddress())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void close() {
        List<BackgroundLoop> running;
        synchronized (this) {
            closed = true;
            states.clear();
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
