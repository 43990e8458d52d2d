package io.trireme.node;

import com.codahale.metrics.MetricRegistry;

import io.netty.channel.EventLoopGroup;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.SharedInformers;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * The node's identity and the services that all parts of the agent share. The agent owns them; no
 * part closes one.
 *
 * @param nodeAddress the node's InternalIP
 * @param client authenticates as {@code system:node:NAME}
 * @param informers already started, so an informer runs as soon as a part asks for it
 * @param eventLoops NIO event loops; they must never block
 * @param random safe for all threads
 */
public record NodeContext(
        String nodeName,
        InetAddress nodeAddress,
        ApiClient client,
        SharedInformers informers,
        EventRecorder events,
        EventLoopGroup eventLoops,
        InstantSource clock,
        RandomGenerator random,
        MetricRegistry metrics) {}
