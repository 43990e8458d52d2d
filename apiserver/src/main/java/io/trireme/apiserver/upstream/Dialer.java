package io.trireme.apiserver.upstream;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.trireme.apiserver.KeepAlive;
import io.trireme.apiserver.upstream.AllowedDestinations.DestinationRefusedException;
import io.trireme.apiserver.upstream.ProxyVariables.HttpProxy;
import io.trireme.apiserver.upstream.UpstreamException.Reason;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/** Opens sockets to allowed destinations. */
final class Dialer {
    private final UpstreamConfig config;
    private final ProxyVariables proxies;

    /**
     * A connection.
     *
     * @param plain the TCP socket
     * @param socket what to read from and write to: the same, or TLS over it
     */
    record Dialed(Socket plain, Socket socket) {}

    Dialer(UpstreamConfig config, ProxyVariables proxies) {
        this.proxies = proxies;
        this.config = config;
    }

    /**
     * Connects, and makes the connection secret where the destination says so.
     *
     * @param deadline of {@code System.nanoTime}; empty: this server's own limits alone count
     * @throws UpstreamException nothing was sent
     * @throws InterruptedIOException the thread was interrupted
     */
    Dialed dial(Destination destination, Optional<Long> deadline) throws InterruptedIOException {
        var proxy = proxies.find(destination);
        if (proxy.isEmpty()) {
            return dialDirectly(destination, deadline);
        }
        Dialed dialed;
        try {
            dialed = dialDirectly(proxy.get().destination(), deadline);
        } catch (UpstreamException e) {
            throw new UpstreamException(e.reason(), "proxyconnect tcp: " + e.getMessage(), e);
        }
        // Plain HTTP needs no tunnel: the caller addresses its request to the proxy.
        return destination.tls().isEmpty()
                ? dialed
                : tunnel(dialed, proxy.get(), destination, deadline);
    }

    /** Asks a proxy for a tunnel (RFC 9110 §9.3.6), and starts TLS in it. */
    private Dialed tunnel(
            Dialed dialed, HttpProxy proxy, Destination destination, Optional<Long> deadline)
            throws InterruptedIOException {
        var request =
                new DefaultHttpRequest(
                        HttpVersion.HTTP_1_1, HttpMethod.CONNECT, destination.hostAndPort());
        request.headers().set("Host", destination.hostAndPort());
        proxy.headers().forEach(request.headers()::add);
        boolean done = false;
        try {
            // The client speaks first in TLS, so this cannot read past the proxy's response.
            var connection =
                    new UpstreamConnection(dialed, true, config.headerBytesMax(), () -> {});
            connection.send(request);
            var status = connection.readHead(deadline).status();
            if (status.code() / 100 != 2) {
                throw new IOException(status.toString());
            }
            var address = (InetSocketAddress) dialed.plain().getRemoteSocketAddress();
            var secured = secure(dialed.socket(), destination, address, deadline);
            done = true;
            return new Dialed(dialed.plain(), secured);
        } catch (IOException e) {
            requireUninterrupted();
            throw new UpstreamException(
                    Reason.UNREACHABLE, "proxyconnect tcp: " + e.getMessage(), e);
        } finally {
            if (!done) {
                closeQuietly(dialed.plain());
            }
        }
    }

    private Dialed dialDirectly(Destination destination, Optional<Long> deadline)
            throws InterruptedIOException {
        UpstreamException failure = null;
        for (InetAddress address : addresses(destination)) {
            try {
                var there = new InetSocketAddress(address, destination.port());
                return dialAddress(destination, there, deadline);
            } catch (UpstreamException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private List<InetAddress> addresses(Destination destination) {
        try {
            return config.allowed().resolve(destination);
        } catch (DestinationRefusedException e) {
            throw new UpstreamException(Reason.NOT_ALLOWED, "dial tcp: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new UpstreamException(
                    Reason.UNKNOWN_HOST,
                    "dial tcp: lookup " + destination.host() + ": no such host",
                    e);
        }
    }

    private Dialed dialAddress(
            Destination destination, InetSocketAddress address, Optional<Long> deadline)
            throws InterruptedIOException {
        var socket = new Socket();
        boolean done = false;
        try {
            connect(socket, address, deadline);
            var secured = secure(socket, destination, address, deadline);
            done = true;
            return new Dialed(socket, secured);
        } finally {
            if (!done) {
                closeQuietly(socket);
            }
        }
    }

    private void connect(Socket socket, InetSocketAddress address, Optional<Long> deadline)
            throws InterruptedIOException {
        try {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            for (var option : KeepAlive.DEFAULT.socketOptions().entrySet()) {
                socket.setOption(option.getKey(), option.getValue());
            }
            socket.connect(address, requireMillis(deadline));
        } catch (IOException e) {
            requireUninterrupted();
            int _ = requireMillis(deadline);
            throw new UpstreamException(
                    Reason.UNREACHABLE, "dial tcp " + text(address) + ": " + words(e), e);
        }
    }

    private Socket secure(
            Socket plain,
            Destination destination,
            InetSocketAddress address,
            Optional<Long> deadline)
            throws InterruptedIOException {
        if (destination.tls().isEmpty()) {
            return plain;
        }
        try {
            plain.setSoTimeout(requireMillis(deadline));
            return destination.tls().get().secure(plain, destination.host());
        } catch (SocketTimeoutException e) {
            int _ = requireMillis(deadline);
            throw new UpstreamException(Reason.TLS, "net/http: TLS handshake timeout", e);
        } catch (IOException e) {
            requireUninterrupted();
            throw new UpstreamException(Reason.TLS, tlsWords(e, address), e);
        }
    }

    /**
     * How long the next step may take.
     *
     * @throws UpstreamException the request's own time is over
     */
    private int requireMillis(Optional<Long> deadline) {
        long stepMax = config.connectMax().toMillis();
        long left =
                deadline.map(end -> TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()))
                        .orElse(stepMax);
        if (left <= 0) {
            throw new UpstreamException(
                    Reason.NO_REPLY, "net/http: request canceled while waiting for connection");
        }
        return (int) Math.min(stepMax, left);
    }

    private static void requireUninterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while connecting");
        }
    }

    private static String words(IOException failure) {
        return switch (failure) {
            case SocketTimeoutException _ -> "i/o timeout";
            case NoRouteToHostException _ -> "connect: no route to host";
            case ConnectException e when String.valueOf(e.getMessage()).contains("refused") ->
                    "connect: connection refused";
            case IOException e -> "connect: " + e.getMessage();
        };
    }

    private static String tlsWords(IOException failure, InetSocketAddress address) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return "tls: failed to verify certificate: x509: " + cause.getMessage();
            }
        }
        return failure instanceof SSLException
                ? "remote error: tls: " + failure.getMessage()
                : "read tcp " + text(address) + ": " + failure.getMessage();
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing was to be had from it.
        }
    }
}
