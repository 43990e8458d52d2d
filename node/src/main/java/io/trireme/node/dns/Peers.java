package io.trireme.node.dns;

import io.fabric8.kubernetes.api.model.Node;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.dns.DnsRecordType;
import io.trireme.api.io.IpLiteral;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.IpFamily;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The other nodes, whose DNS servers stand in for this one, and for which this one stands in. */
final class Peers {
    /** The port on each node's address. Port 53 there is left to the host. */
    static final int PORT = 10053;

    private static final int CHOSEN_MAX = 3;
    private static final int PROBED_MAX = 8;
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final String BY_ADDRESS = "dns-address";

    private final String nodeName;
    private final IpFamily family;
    private final Informer<Node> nodes;
    private final DnsClient client;
    private final UpstreamQuery probe;

    Peers(ClusterDnsConfig config, NodeContext context, EventLoop loop) {
        this.nodeName = context.nodeName();
        this.family = IpFamily.of(config.address());
        this.nodes = context.informer(AgentWatch.PEERS);
        this.client = new DnsClient(loop, PROBE_TIMEOUT);
        this.probe =
                new UpstreamQuery(
                        new Question("dns-version." + config.domain() + ".", DnsRecordType.TXT),
                        Optional.empty(),
                        false);
        nodes.addIndex(
                BY_ADDRESS,
                node -> addresses(node).map(InetAddress::getHostAddress).distinct().toList());
    }

    /** Runs the callback when a node comes, goes, or changes its address or readiness. */
    void onChange(Runnable changed) {
        nodes.addHandler(
                new EventHandler<>() {
                    @Override
                    public void added(Node node) {
                        changed.run();
                    }

                    @Override
                    public void updated(Node before, Node after) {
                        if (!candidate(before).equals(candidate(after))) {
                            changed.run();
                        }
                    }

                    @Override
                    public void deleted(Node node) {
                        changed.run();
                    }
                });
    }

    boolean isNode(InetAddress address) {
        return !nodes.byIndex(BY_ADDRESS, address.getHostAddress()).isEmpty();
    }

    /**
     * Returns the first ready nodes that answer a query; a node may run without the DNS server. The
     * search starts after this node's name, which spreads the choices of all nodes evenly.
     */
    List<InetAddress> findAnswering() throws InterruptedException {
        List<Node> all = nodes.list();
        var candidates =
                Stream.concat(
                                all.stream()
                                        .filter(node ->
                                                node.getMetadata().getName().compareTo(nodeName)
                                                        > 0),
                                all.stream()
                                        .filter(node ->
                                                node.getMetadata().getName().compareTo(nodeName)
                                                        < 0))
                        .flatMap(node -> candidate(node).stream())
                        .limit(PROBED_MAX)
                        .iterator();
        var answering = new ArrayList<InetAddress>();
        while (candidates.hasNext() && answering.size() < CHOSEN_MAX) {
            InetAddress address = candidates.next();
            if (answers(new InetSocketAddress(address, PORT))) {
                answering.add(address);
            }
        }
        return answering;
    }

    boolean answers(InetSocketAddress server) throws InterruptedException {
        var response = client.ask(server, probe).await();
        return response.isSuccess() && !response.getNow().records().isEmpty();
    }

    private Optional<InetAddress> candidate(Node node) {
        boolean ready =
                node.getStatus() != null
                        && node.getStatus().getConditions().stream()
                                .anyMatch(one ->
                                        "Ready".equals(one.getType())
                                                && "True".equals(one.getStatus()));
        // The address of a hollow node is made up.
        boolean real = !"true".equals(node.getMetadata().getLabels().get("trireme.io/hollow"));
        return addresses(node)
                .filter(address -> ready && real && IpFamily.of(address) == family)
                .findFirst();
    }

    private static Stream<InetAddress> addresses(Node node) {
        return NodeAddresses.of(node).preferred().stream().map(IpLiteral::toInet);
    }
}
