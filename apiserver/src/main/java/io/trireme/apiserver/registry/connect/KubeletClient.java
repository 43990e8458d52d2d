package io.trireme.apiserver.registry.connect;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.apiserver.upstream.Upstream;
import io.trireme.apiserver.upstream.UpstreamConfig;
import io.trireme.serving.client.UpstreamException;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;

/**
 * Reads from kubelets in this server's own name, with the addresses, certificates and allowed
 * destinations of logs and exec, but not from their budget of connections.
 */
public final class KubeletClient {
    private final KubeletConfig config;
    private final Upstream upstream;

    public KubeletClient(KubeletConfig config, UpstreamConfig upstream) {
        this.config = config;
        // Callers count their own requests; trireme_upstream_* is about those of users.
        this.upstream = new Upstream(upstream, new MetricRegistry());
    }

    /**
     * Returns the body of a 200 response.
     *
     * @param timeout until the end of the body
     * @throws IOException for any other outcome; the message names the cause
     */
    public byte[] get(ObjectNode node, String path, int bytesMax, Duration timeout)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        var request = ApiRequest.get(path);
        try (var reply =
                upstream.send(
                        request, Forwarding.to(destination(node), path).withReplyMax(timeout))) {
            if (reply.status() != 200) {
                throw new IOException("GET " + path + " returned status " + reply.status());
            }
            return reply.readAll(bytesMax, timeout.minusNanos(System.nanoTime() - start));
        } catch (UpstreamException e) {
            throw new IOException(Kubelets.explain(e), e);
        }
    }

    private Destination destination(ObjectNode node) throws IOException {
        try {
            return Kubelets.destination(config, node);
        } catch (ApiStatusException | IllegalArgumentException e) {
            throw new IOException("the node has no usable address: " + e.getMessage(), e);
        }
    }
}
