package io.trireme.node.liveness;

import com.google.common.collect.Sets;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.IpFamily;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The part of the agent that probes other nodes and publishes the names of those it suspects. */
public final class PeerLiveness implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerLiveness.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The second port of the probes. Image transfers need it open between the nodes. */
    private static final int KUBELET_PORT = 10250;

    /** Further hints are dropped. Each one comes from many nodes. */
    private static final int HINTS_QUEUED_MAX = 1024;

    private record Hint(InetAddress sender, String node) {}

    private final Peer self;
    private final Informer<Node> nodes;
    private final Consumer<Set<String>> listener;
    private final FailureDetector detector;
    private final Prober prober;
    private final HintSocket hintSocket;
    private final SuspicionReporter reporter;
    private final ProbeWarnings warnings;
    private final ControlPlaneCheck controlPlane;
    private final LivenessMetrics metrics;
    private final BlockingQueue<Hint> hints = new ArrayBlockingQueue<>(HINTS_QUEUED_MAX);
    private final AtomicBoolean nodesChanged = new AtomicBoolean(true);
    private final List<BackgroundLoop> helpers = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    /** A platform thread: a virtual one needs three context switches for each wait. */
    private final Thread thread =
            Thread.ofPlatform().name("peer-liveness").daemon().unstarted(this::run);

    private volatile Set<InetAddress> peerAddresses = Set.of();

    // The thread owns the fields below.
    private Set<String> suspects = Set.of();
    private long lastTick;

    private PeerLiveness(NodeContext context, int port, Consumer<Set<String>> listener)
            throws IOException {
        this.self = new Peer(context.nodeName(), context.nodeAddress());
        this.nodes = context.informer(AgentWatch.PEERS);
        this.listener = listener;
        this.detector = new FailureDetector(self);
        this.prober = new Prober(self.address(), port, KUBELET_PORT, detector::responded);
        this.hintSocket = new HintSocket(self.address(), port);
        this.reporter = new SuspicionReporter(context, context.informer(AgentWatch.OWN_NODE));
        this.warnings = new ProbeWarnings(context, nodes, port);
        this.controlPlane = new ControlPlaneCheck(context);
        this.metrics = new LivenessMetrics(context.metrics());
    }

    /**
     * Starts probing, and returns at once.
     *
     * @param port open between the nodes for TCP and UDP; nothing has to listen on it
     * @param listener gets the names of all suspects after each change, and must not block
     */
    public static PeerLiveness open(NodeContext context, int port, Consumer<Set<String>> listener)
            throws IOException {
        var liveness = new PeerLiveness(context, port, listener);
        liveness.nodes.addHandler(liveness.new NodeChanges());
        liveness.helpers.add(
                BackgroundLoop.restarting("suspicion-reporter", liveness.reporter::run).start());
        liveness.helpers.add(
                BackgroundLoop.restarting("control-plane-check", liveness.controlPlane::run)
                        .start());
        liveness.thread.start();
        return liveness;
    }

    /** Takes a datagram that arrived at the port, if it is a hint. Any thread may call it. */
    public void receive(InetAddress sender, ByteBuffer datagram) {
        Optional<String> node = Hints.decode(datagram);
        if (node.isPresent() && peerAddresses.contains(sender)) {
            metrics.hintsReceived.inc();
            if (hints.offer(new Hint(sender, node.get()))) {
                prober.wake();
            }
        }
    }

    /** Binds the UDP port, for an agent without the DNS server that would otherwise own it. */
    public void listen() {
        Step step =
                () -> {
                    hintSocket.listen(this::receive);
                    return RETRY;
                };
        helpers.add(
                BackgroundLoop.restarting(
                                "liveness-hints",
                                () -> BackgroundLoop.repeat(step, RETRY, new Wakeup()))
                        .start());
    }

    private void run() {
        try (prober) {
            BackgroundLoop.repeat(this::step, RETRY, new Wakeup());
        } catch (InterruptedException _) {
            log.atDebug().log("peer liveness stopped");
        } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot close the probes");
        }
    }

    private Duration step() throws IOException, InterruptedException {
        awaitTick();
        if (nodes.hasSynced() && nodesChanged.getAndSet(false)) {
            updateRing();
        }
        if (controlPlane.takeSuccess()) {
            detector.connected();
        }
        FailureDetector.Tick tick = detector.tick(nowMillis());
        publish();
        if (tick.checkControlPlane()) {
            controlPlane.request();
        }
        prober.expire();
        try {
            for (Peer peer : tick.probes()) {
                prober.probe(peer);
            }
        } catch (IOException e) {
            detector.probesFailed(nowMillis());
            throw e;
        }
        metrics.probes.inc(tick.probes().size());
        // Taken after the probes, so that they get their full time also on a starved agent.
        lastTick = nowMillis();
        if (!tick.hints().isEmpty()) {
            metrics.hintsSent.inc(hintSocket.send(tick.hints(), detector.hintReceivers()));
        }
        return Duration.ZERO;
    }

    /** The last poll begins after the tick is due, so a pause of this thread loses no response. */
    private void awaitTick() throws IOException, InterruptedException {
        long left;
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            var received = new ArrayList<Hint>();
            hints.drainTo(received);
            for (Hint hint : received) {
                detector.hint(hint.sender().getHostAddress(), hint.node());
            }
            left = lastTick + detector.delayMillis() - nowMillis();
            prober.poll(left);
        } while (left > 0);
    }

    private void updateRing() {
        var members = new ArrayList<Peer>();
        nodes.list().forEach(node -> findPeer(node).ifPresent(members::add));
        peerAddresses = members.stream().map(Peer::address).collect(Collectors.toSet());
        members.add(self);
        detector.update(new Ring(members));
    }

    private Optional<Peer> findPeer(Node node) {
        return Peer.find(node, IpFamily.of(self.address()))
                .filter(peer -> !peer.name().equals(self.name()));
    }

    private void publish() {
        Set<String> current = detector.suspects();
        if (!current.equals(suspects)) {
            listener.accept(Set.copyOf(current));
            for (String node : Sets.difference(current, suspects)) {
                metrics.suspicions.inc();
                log.atWarn()
                        .addKeyValue("node", node)
                        .addKeyValue("port", hintSocket.port())
                        .log("node does not respond; avoiding its endpoints");
            }
            for (String node : Sets.difference(suspects, current)) {
                log.atInfo().addKeyValue("node", node).log("node is no longer suspected");
            }
            suspects = current;
        }
        List<String> reported = List.copyOf(detector.suspectsToReport());
        reporter.report(reported);
        warnings.update(prober.filtered(), reported, nowMillis());
        if (detector.isCutOff() && !metrics.cutOff) {
            log.atWarn()
                    .addKeyValue("port", hintSocket.port())
                    .log("no other node responds; this node may be cut off");
        } else if (metrics.cutOff && !detector.isCutOff()) {
            log.atInfo().log("node is no longer cut off");
        }
        metrics.cutOff = detector.isCutOff();
        metrics.suspectedNodes = current.size();
        metrics.unknownNodes = detector.unknownPeers();
    }

    private long nowMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    @Override
    public void close() {
        thread.interrupt();
        helpers.forEach(BackgroundLoop::stop);
        try {
            thread.join();
            for (BackgroundLoop helper : helpers) {
                helper.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private final class NodeChanges implements EventHandler<Node> {
        @Override
        public void added(Node node) {
            if (findPeer(node).isPresent()) {
                nodesChanged.set(true);
            }
        }

        @Override
        public void updated(Node before, Node after) {
            if (!findPeer(before).equals(findPeer(after))) {
                nodesChanged.set(true);
            }
        }

        @Override
        public void deleted(Node node) {
            nodesChanged.set(true);
        }
    }
}
