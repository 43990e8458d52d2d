package io.trireme.node.liveness;

import jdk.net.ExtendedSocketOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/**
 * The probes: TCP handshakes that the peer's kernel responds to, with SYN-ACK if the port is open
 * and with RST if it is closed. Only {@link #wake} may be called by a second thread.
 *
 * <p>A handshake is reset before its last ACK, as in HAProxy's health checks. The peer's agent is
 * therefore not woken. More importantly, probes do not fill the accept queue of a stopped agent,
 * whose kernel would then drop them.
 *
 * <p>A peer that owes a response is probed at a second port too, so that a firewall's rule for the
 * first does not pass for its death.
 */
final class Prober implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Prober.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Longer than the time between two probes of a peer, also of one that is still unknown. */
    static final Duration MEMORY = Duration.ofSeconds(15);

    private record Probe(Peer peer, int port, long sentNanos) {}

    private final Selector selector = Selector.open();
    private final InetSocketAddress source;
    private final int port;
    private final int secondPort;
    private final ObjLongConsumer<Peer> responded;

    /** The peers that owe a response at the first port, with the time of their last probe. */
    private final Map<Peer, Long> awaited = new HashMap<>();

    /** Those of them that have responded at the second port. */
    private final Set<Peer> filtered = new HashSet<>();

    /**
     * @param responded gets the peer and the round trip in milliseconds
     */
    Prober(InetAddress source, int port, int secondPort, ObjLongConsumer<Peer> responded)
            throws IOException {
        this.source = new InetSocketAddress(source, 0);
        this.port = port;
        this.secondPort = secondPort;
        this.responded = responded;
    }

    /**
     * @throws IOException if this node cannot open a socket, which says nothing about the peer
     */
    void probe(Peer peer) throws IOException {
        boolean repeated = awaited.put(peer, System.nanoTime()) != null;
        probe(peer, port);
        if (repeated && awaited.containsKey(peer)) {
            probe(peer, secondPort);
        }
    }

    /** The names of the peers that respond only at the second port. */
    Set<String> filtered() {
        return filtered.stream().map(Peer::name).collect(Collectors.toSet());
    }

    private void probe(Peer peer, int target) throws IOException {
        var channel =
                SocketChannel.open(
                        source.getAddress() instanceof Inet4Address
                                ? StandardProtocolFamily.INET
                                : StandardProtocolFamily.INET6);
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
                channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
            }
            channel.bind(source);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        var probe = new Probe(peer, target, System.nanoTime());
        if (isPending(channel, probe)) {
            channel.register(selector, SelectionKey.OP_CONNECT, probe);
        }
    }

    /** Passes on the responses that have arrived. Without any, it waits up to this long. */
    void poll(long timeoutMillis) throws IOException {
        if (timeoutMillis > 0) {
            selector.select(timeoutMillis);
        } else {
            selector.selectNow();
        }
        for (SelectionKey key : selector.selectedKeys()) {
            var _ = isPending((SocketChannel) key.channel(), (Probe) key.attachment());
        }
        selector.selectedKeys().clear();
    }

    /** Gives up on old probes. */
    void expire() throws IOException {
        for (SelectionKey key : selector.keys()) {
            if (System.nanoTime() - ((Probe) key.attachment()).sentNanos() > TIMEOUT.toNanos()) {
                key.channel().close();
            }
        }
        awaited.values().removeIf(sent -> System.nanoTime() - sent > MEMORY.toNanos());
        filtered.retainAll(awaited.keySet());
    }

    /** Ends the current or the next wait. */
    void wake() {
        selector.wakeup();
    }

    /** Starts or continues the handshake, and closes the channel once it has a result. */
    private boolean isPending(SocketChannel channel, Probe probe) throws IOException {
        var target = new InetSocketAddress(probe.peer().address(), probe.port());
        try {
            if (!(channel.isConnectionPending()
                    ? channel.finishConnect()
                    : channel.connect(target))) {
                return true;
            }
            respond(probe);
        } catch (ConnectException _) {
            // Refused. The kernel's own timeout has this type too, but takes far longer than ours.
            respond(probe);
        } catch (IOException e) {
            log.atDebug()
                    .addKeyValue("node", probe.peer().name())
                    .addKeyValue("reason", e.getMessage())
                    .log("probe failed");
        }
        channel.close();
        return false;
    }

    private void respond(Probe probe) {
        if (probe.port() == port) {
            awaited.remove(probe.peer());
            filtered.remove(probe.peer());
        } else if (awaited.containsKey(probe.peer())) {
            filtered.add(probe.peer());
        }
        responded.accept(probe.peer(), (System.nanoTime() - probe.sentNanos()) / 1_000_000);
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
