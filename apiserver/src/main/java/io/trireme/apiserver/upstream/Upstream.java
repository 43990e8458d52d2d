package io.trireme.apiserver.upstream;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.upstream.AllowedDestinations.DestinationRefusedException;
import io.trireme.apiserver.upstream.ProxyVariables.HttpProxy;
import io.trireme.serving.client.HttpConnection;
import io.trireme.serving.client.UpstreamException;
import io.trireme.serving.client.UpstreamException.Reason;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Has requests answered by other servers. Any thread may use it; it owns none. */
public final class Upstream {
    private final UpstreamConfig config;

    private final ProxyVariables proxies;
    private final Semaphore places;
    private final Counter connections;
    private final Counter failures;
    private final Counter tunnels;
    private final Counter tunnelBytes;

    public Upstream(UpstreamConfig config, MetricRegistry metrics) {
        this(config, metrics, new ProxyVariables(Map.of()));
    }

    /** Only for destinations that the operator chose: a proxy can reach any address. */
    Upstream(UpstreamConfig config, MetricRegistry metrics, ProxyVariables proxies) {
        this.config = requireNonNull(config, "config");

        this.proxies = proxies;
        this.places = new Semaphore(config.connectionsMax());
        this.connections = metrics.counter("trireme_upstream_connections");
        this.failures = metrics.counter("trireme_upstream_failures_total");
        this.tunnels = metrics.counter("trireme_upstream_tunnels");
        this.tunnelBytes = metrics.counter("trireme_upstream_tunnel_bytes_total");
    }

    /** Whether the client asks for another protocol (HTTP/1.1's Connection: Upgrade). */
    public static boolean asksForUpgrade(ApiRequest request) {
        return RequestHead.asksForUpgrade(request.headers());
    }

    /**
     * Passes a request on and its reply back, whatever it is. Where the client asks for another
     * protocol and the other server agrees (101), both connections become one.
     *
     * @throws UpstreamException no reply came
     */
    public ApiReply forward(ApiRequest request, Forwarding forwarding) throws InterruptedException {
        return reply(request, send(request, forwarding));
    }

    /**
     * Sends a request and waits for the head of its reply, which the caller closes or gives to
     * {@link #reply}.
     *
     * @throws UpstreamException no reply came
     */
    public UpstreamReply send(ApiRequest request, Forwarding forwarding)
            throws InterruptedException {
        try {
            return answered(request, forwarding);
        } catch (UpstreamException e) {
            failures.inc();
            throw e;
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            failures.inc();
            throw new UpstreamException(Reason.BROKEN, String.valueOf(e.getMessage()), e);
        }
    }

    private UpstreamReply answered(ApiRequest request, Forwarding forwarding) throws IOException {
        Optional<Long> deadline =
                forwarding.replyMax().map(limit -> System.nanoTime() + limit.toNanos());
        var connection = reserve();
        boolean done = false;
        Optional<Upload> upload = Optional.empty();
        try {
            connect(connection, forwarding.destination(), deadline);
            request.stream()
                    .ifPresent(client -> {
                        if (forwarding.endless()) {
                            client.onClose(connection::close);
                        } else {
                            client.onClientGone(connection::close);
                        }
                    });
            connection.send(requestHead(request, forwarding));
            upload = Optional.of(Upload.start(request, connection));
            var head = connection.readHead(deadline);
            var reply =
                    new UpstreamReply(
                            head.status().code(), headers(head), connection, upload.get());
            if (reply.upgraded()) {
                requireAsked(request);
                connection.leaveHttp();
            } else if (reply.status() < 400 && asksForUpgrade(request)) {
                // The client would follow a redirect with its credentials, to another pod's exec.
                throw new UpstreamException(
                        Reason.BAD_REPLY,
                        "invalid upgrade response: status code " + reply.status());
            }
            done = true;
            return reply;
        } finally {
            if (!done) {
                connection.close();
                upload.ifPresent(Upload::close);
            }
        }
    }

    /** A proxy needs the whole URL of a request that it does not tunnel (RFC 9112 §3.2.2). */
    private HttpRequest requestHead(ApiRequest request, Forwarding forwarding) {
        var head = RequestHead.of(request, forwarding);
        var destination = forwarding.destination();
        var proxy = proxies.find(destination);
        if (proxy.isPresent() && destination.tls().isEmpty()) {
            head.setUri("http://" + destination.authority() + head.uri());
            proxy.get().headers().forEach(head.headers()::add);
        }
        return head;
    }

    private static void requireAsked(ApiRequest request) {
        if (!RequestHead.asksForUpgrade(request.headers())) {
            throw new UpstreamException(
                    Reason.BAD_REPLY, "the server sent an unrequested protocol upgrade");
        }
    }

    private HttpConnection reserve() {
        if (!places.tryAcquire()) {
            throw new UpstreamException(
                    Reason.TOO_MANY,
                    config.connectionsMax() + " connections to other servers are open");
        }
        connections.inc();
        return new HttpConnection(
                config.headerBytesMax(),
                config.connectMax(),
                () -> {
                    connections.dec();
                    places.release();
                });
    }

    private void connect(
            HttpConnection connection, Destination destination, Optional<Long> deadline)
            throws IOException {
        var proxy = proxies.find(destination);
        if (proxy.isEmpty()) {
            connectDirectly(connection, destination, deadline);
            return;
        }
        try {
            connectDirectly(connection, proxy.get().destination(), deadline);
            // Plain HTTP needs no tunnel: the request is addressed to the proxy.
            if (destination.tls().isPresent()) {
                tunnel(connection, proxy.get(), destination, deadline);
            }
        } catch (UpstreamException e) {
            throw new UpstreamException(e.reason(), "proxyconnect tcp: " + e.getMessage(), e);
        }
        startTls(connection, destination, deadline);
    }

    /** Asks a proxy for a tunnel (RFC 9110 §9.3.6). */
    private static void tunnel(
            HttpConnection connection,
            HttpProxy proxy,
            Destination destination,
            Optional<Long> deadline)
            throws IOException {
        var request =
                new DefaultHttpRequest(
                        HttpVersion.HTTP_1_1, HttpMethod.CONNECT, destination.hostAndPort());
        request.headers().set("Host", destination.hostAndPort());
        proxy.headers().forEach(request.headers()::add);
        try {
            // The client speaks first in TLS, so this cannot read past the proxy's response.
            connection.send(request);
            var status = connection.readHead(deadline).status();
            if (status.code() / 100 != 2) {
                throw new IOException(status.toString());
            }
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            throw new UpstreamException(Reason.UNREACHABLE, e.getMessage(), e);
        }
    }

    /** Tries each allowed address of the destination. */
    private void connectDirectly(
            HttpConnection connection, Destination destination, Optional<Long> deadline)
            throws IOException {
        UpstreamException failure = null;
        for (InetAddress address : addresses(destination)) {
            try {
                connection.connect(new InetSocketAddress(address, destination.port()), deadline);
                startTls(connection, destination, deadline);
                return;
            } catch (UpstreamException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static void startTls(
            HttpConnection connection, Destination destination, Optional<Long> deadline)
            throws IOException {
        if (destination.tls().isPresent()) {
            connection.startTls(
                    socket -> destination.tls().get().secure(socket, destination.host()), deadline);
        }
    }

    private List<InetAddress> addresses(Destination destination) {
        try {
            return config.allowed().resolve(destination);
        } catch (DestinationRefusedException e) {
            throw new UpstreamException(Reason.NOT_ALLOWED, "dial tcp: " + e.getMessage(), e);
        } catch (IOException _) {
            throw UpstreamException.unknownHost(destination.host());
        }
    }

    private static HttpHeaders headers(HttpResponse head) {
        var headers = HttpHeaders.builder();
        for (var header : head.headers()) {
            headers.add(header.getKey(), header.getValue());
        }
        return headers.build();
    }

    /** The reply to the client; from now on the upstream's reply is closed by who sends it. */
    public ApiReply reply(ApiRequest request, UpstreamReply upstream) {
        return reply(request, upstream, upstream.forwardedHeaders());
    }

    /** As {@link #reply(ApiRequest, UpstreamReply)}, with headers that the caller has changed. */
    public ApiReply reply(ApiRequest request, UpstreamReply upstream, HttpHeaders headers) {
        if (upstream.upgraded()) {
            var all =
                    headers.and("Connection", "Upgrade")
                            .and("Upgrade", upstream.headers().first("Upgrade").orElse(""));
            return new ApiReply.Upgrade(all, new Tunnel(upstream, config, tunnels, tunnelBytes));
        }
        if (request.method().equals("HEAD")) {
            upstream.close();
            return new ApiReply.Streaming(upstream.status(), headers, _ -> {});
        }
        return new ApiReply.Streaming(
                upstream.status(), headers, new PassedBody(request, upstream));
    }

    /** The body of a reply, as it comes. */
    private record PassedBody(ApiRequest request, UpstreamReply upstream) implements BodyWriter {
        @Override
        public void writeTo(BodySink sink) throws IOException {
            try (upstream) {
                if (request.stream().isEmpty()) {
                    sink.onClose(upstream.connection()::close);
                }
                for (var piece = upstream.next(); piece.isPresent(); piece = upstream.next()) {
                    sink.write(piece.get());
                    if (!upstream.hasMore()) {
                        sink.flush();
                    }
                }
            }
        }

        @Override
        public void abandon() {
            upstream.close();
        }
    }
}
