package io.trireme.node;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NetUtil;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.SharedInformers;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The node's identity and the services that all parts of the agent share. The agent owns them; no
 * part closes one.
 *
 * @param nodeAddresses the node's InternalIPs, at most one of each family
 * @param client authenticates as {@code system:node:NAME}
 * @param informers already started, so an informer runs as soon as a part asks for it
 * @param eventLoops NIO event loops; they must never block
 * @param random safe for all threads
 */
public record NodeContext(
        String nodeName,
        List<InetAddress> nodeAddresses,
        ApiClient client,
        SharedInformers informers,
        EventRecorder events,
        EventLoopGroup eventLoops,
        InstantSource clock,
        RandomGenerator random,
        MetricRegistry metrics,
        TokenSigningKey tokenKey) {
    /** The context of a node that does not follow the servers' signing key. */
    public NodeContext(
            String nodeName,
            List<InetAddress> nodeAddresses,
            ApiClient client,
            SharedInformers informers,
            EventRecorder events,
            EventLoopGroup eventLoops,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        this(
                nodeName,
                nodeAddresses,
                client,
                informers,
                events,
                eventLoops,
                clock,
                random,
                metrics,
                new TokenSigningKey());
    }

    /** The context of a node with one address. */
    public NodeContext(
            String nodeName,
            InetAddress nodeAddress,
            ApiClient client,
            SharedInformers informers,
            EventRecorder events,
            EventLoopGroup eventLoops,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        this(
                nodeName,
                List.of(nodeAddress),
                client,
                informers,
                events,
                eventLoops,
                clock,
                random,
                metrics);
    }

    /** The primary address, at which the agent listens. */
    public InetAddress nodeAddress() {
        return nodeAddresses.getFirst();
    }

    /** The addresses in the canonical form that the API expects (RFC 5952). */
    public List<String> nodeAddressTexts() {
        return nodeAddresses.stream().map(NetUtil::toAddressString).toList();
    }

    /** Returns the informer of a watch, which the first call starts. */
    public <T extends HasMetadata> Informer<T> informer(AgentWatch<T> watch) {
        return watch.informer(informers, nodeName);
    }
}
