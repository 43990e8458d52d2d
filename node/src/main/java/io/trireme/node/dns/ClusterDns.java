package io.trireme.node.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;
import io.trireme.node.network.DnsGate;
import io.trireme.node.task.HealthTracker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * This node's DNS server. It starts to answer once it knows all Services and policies. Closing it
 * leaves its address and its nftables table in place, so that other nodes answer until it is back.
 */
public final class ClusterDns implements AutoCloseable {
    /** The port that is open between nodes, for UDP and TCP. */
    public static final int PEER_PORT = Peers.PORT;

    private static final Logger log = LoggerFactory.getLogger(ClusterDns.class);
    private static final int PORT = 53;
    private static final Duration UPSTREAM_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);
    private static final Duration FAILURE_TOLERANCE = Duration.ofSeconds(30);
    private static final String ADD_ADDRESS = "add the address";
    private static final String LISTEN = "listen for pods";

    /** A part of the periodic sync. It is tried again in the next one if it fails. */
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final ClusterDnsConfig config;
    private final DnsGate gate;
    private final InetAddress nodeAddress;
    private final Commands commands = new Commands();
    private final EventLoop loop;
    private final ServiceDirectory directory;
    private final Forwarder forwarder;
    private final Responder responder;
    private final Peers peers;
    private final Semaphore wakeUp = new Semaphore(0);
    private final HealthTracker health = new HealthTracker(FAILURE_TOLERANCE);
    private final Thread thread = Thread.ofVirtual().name("cluster-dns").unstarted(this::run);
    private volatile BiConsumer<InetAddress, ByteBuffer> peerDatagrams = (_, _) -> {};

    // The thread owns the fields below.
    private final Map<Integer, DnsListener> listeners = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private boolean addressAdded;
    private Optional<String> resolvConf = Optional.empty();
    private Optional<List<InetAddress>> appliedPeers = Optional.empty();

    private ClusterDns(ClusterDnsConfig config, NodeContext context, DnsGate gate) {
        this.gate = gate;
        this.config = config;
        this.nodeAddress = context.nodeAddress();
        this.loop = context.eventLoops().next();
        var metrics = new DnsMetrics(context.metrics());
        this.directory = new ServiceDirectory(context);
        this.forwarder = new Forwarder(new DnsClient(loop, UPSTREAM_TIMEOUT), metrics);
        var zone = new ZoneCache(config, directory, context.random());
        var rates = new QueryRates(config.address(), System::nanoTime);
        this.responder =
                new Responder(
                        new Resolver(zone, forwarder, gate::mayResolveOutsideNames),
                        metrics,
                        rates);
        this.peers = new Peers(config, context, loop);
    }

    /** Returns at once. What fails later, such as binding a port, is logged and retried. */
    public static ClusterDns open(ClusterDnsConfig config, NodeContext context, DnsGate gate) {
        var dns = new ClusterDns(config, context, gate);
        dns.peers.onChange(dns.wakeUp::release);
        dns.thread.start();
        return dns;
    }

    /** Restores the address and the table as soon as the monitor reports their removal. */
    public void watch(KernelMonitor kernel) {
        kernel.onRoutingChange(wakeUp::release);
        FailoverRules.watch(kernel, config.address(), wakeUp::release);
    }

    /** Leaves endpoints on these nodes out of headless Services, unless they are the last ones. */
    public void avoidNodes(Set<String> nodeNames) {
        directory.avoidNodes(nodeNames);
        // One of them may be a failover node.
        wakeUp.release();
    }

    /** Shares the UDP port for other nodes. The receiver must not block or keep the buffer. */
    public void onPeerDatagram(BiConsumer<InetAddress, ByteBuffer> receiver) {
        peerDatagrams = receiver;
    }

    /** Whether cluster names are answered. Upstream servers and failover do not matter. */
    public HealthTracker health() {
        return health;
    }

    private void run() {
        var backoff = new Backoff(PAUSE_MIN, PAUSE_MAX);
        try {
            while (true) {
                sync();
                // A node that has just changed may need a moment until its DNS server answers.
                Thread.sleep(PAUSE_MIN);
                if (wakeUp.tryAcquire(
                        backoff.next().minus(PAUSE_MIN).toMillis(), TimeUnit.MILLISECONDS)) {
                    wakeUp.drainPermits();
                    backoff.reset();
                }
            }
        } catch (InterruptedException _) {
            listeners.values().forEach(DnsListener::close);
        }
    }

    private void sync() throws InterruptedException {
        attempt(ADD_ADDRESS, this::addAddress);
        while (!directory.awaitSynced(PAUSE_MAX)) {
            log.atWarn().log("cluster DNS is waiting for the list of Services");
        }
        while (!gate.awaitPolicies(PAUSE_MAX)) {
            log.atWarn().log("cluster DNS is waiting for the NetworkPolicies");
        }
        attempt("read the upstream servers", this::readUpstreams);
        attempt(LISTEN, () -> listen(config.address(), PORT, _ -> true));
        attempt("listen for other nodes", this::listenForPeers);
        attempt("set up failover to other nodes", this::applyFailover);
        findProblem()
                .ifPresentOrElse(
                        problem -> health.failed("cannot answer DNS: " + problem),
                        health::succeeded);
    }

    private Optional<String> findProblem() throws InterruptedException {
        var failure = Optional.ofNullable(failures.getOrDefault(ADD_ADDRESS, failures.get(LISTEN)));
        return failure.isPresent() || peers.answers(new InetSocketAddress(config.address(), PORT))
                ? failure
                : Optional.of("no response from " + config.address().getHostAddress());
    }

    /** Logs a failure once for as long as it stays the same. */
    private void attempt(String name, Step step) throws InterruptedException {
        try {
            step.run();
            failures.remove(name);
        } catch (IOException | RuntimeException e) {
            String error = Objects.toString(e.getMessage(), e.toString());
            if (!error.equals(failures.put(name, error))) {
                log.atError()
                        .addKeyValue("step", name)
                        .addKeyValue("error", e.toString())
                        .log("cluster DNS setup failed, retrying");
            }
        }
    }

    /** With host scope, the kernel never picks the address as the source of other traffic. */
    private void addAddress() throws IOException, InterruptedException {
        if (!addressAdded || NetworkInterface.getByInetAddress(config.address()) == null) {
            commands.run(
                    "ip",
                    "address",
                    "replace",
                    IpPrefix.of(config.address()).toString(),
                    "dev",
                    "lo",
                    "scope",
                    "host");
            if (addressAdded) {
                log.atWarn().log("cluster DNS address repaired");
            }
            addressAdded = true;
        }
    }

    private void readUpstreams() throws IOException {
        if (config.upstreamResolvConf().isEmpty()) {
            return;
        }
        // Read it as the C library does, to which a comment may have any bytes.
        String text = new String(Files.readAllBytes(config.upstreamResolvConf().get()), UTF_8);
        if (!resolvConf.equals(Optional.of(text))) {
            resolvConf = Optional.of(text);
            List<InetAddress> servers = ResolvConf.upstreams(text, config.address());
            forwarder.useUpstreams(
                    servers.stream().map(server -> new InetSocketAddress(server, PORT)).toList());
            log.atInfo().addKeyValue("servers", text(servers)).log("upstream DNS servers read");
        }
    }

    private void listenForPeers() throws IOException {
        listen(nodeAddress, Peers.PORT, peers::isNode);
        listeners
                .get(Peers.PORT)
                .observeDatagrams((sender, bytes) -> peerDatagrams.accept(sender, bytes));
    }

    private void listen(InetAddress address, int port, Predicate<InetAddress> allowed)
            throws IOException {
        if (!listeners.containsKey(port)) {
            listeners.put(
                    port,
                    DnsListener.open(
                            new InetSocketAddress(address, port), loop, responder, allowed));
            log.atInfo()
                    .addKeyValue("address", address.getHostAddress())
                    .addKeyValue("port", port)
                    .log("cluster DNS listening");
        }
    }

    private void applyFailover() throws InterruptedException {
        boolean sameFamily = IpFamily.of(nodeAddress) == IpFamily.of(config.address());
        List<InetAddress> answering = sameFamily ? peers.findAnswering() : List.of();
        // If no node answers now, the last ones that did are still the best guess.
        List<InetAddress> wanted = answering.isEmpty() ? appliedPeers.orElse(answering) : answering;
        var nftables = new Nftables(commands);
        if (!appliedPeers.equals(Optional.of(wanted))
                || !FailoverRules.isLoaded(nftables, config.address())) {
            nftables.apply(FailoverRules.script(config.address(), nodeAddress, wanted));
            appliedPeers = Optional.of(wanted);
            log.atInfo().addKeyValue("nodes", text(wanted)).log("DNS failover nodes set");
        }
    }

    private static List<String> text(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).toList();
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            if (!thread.join(PAUSE_MAX)) {
                log.atWarn().log("cluster DNS did not stop in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
