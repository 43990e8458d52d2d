package io.trireme.apiserver.http;

import static java.util.Objects.requireNonNull;

import io.trireme.apiserver.KeepAlive;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The listen address, TLS files and limits of an HTTP server.
 *
 * @param address port 0 selects a free port
 */
public record HttpServerConfig(InetSocketAddress address, TlsFiles tls, Limits limits) {
    public HttpServerConfig {
        requireNonNull(address, "address");
        requireNonNull(tls, "tls");
        requireNonNull(limits, "limits");
    }

    /**
     * PEM files.
     *
     * @param certificate the server's chain, its own certificate first
     * @param key PKCS#8, not encrypted
     * @param clientCa the CA of client certificates; without it, none is requested
     */
    public record TlsFiles(Path certificate, Path key, Optional<Path> clientCa) {
        public TlsFiles {
            requireNonNull(certificate, "certificate");
            requireNonNull(key, "key");
            requireNonNull(clientCa, "clientCa");
        }
    }

    /**
     * The server's limits. Excess connections are closed at once and excess streams are rejected by
     * HTTP/2. Large headers get 431, large bodies 413, and bodies over the total budget 429.
     *
     * @param streamsMax concurrent requests on one HTTP/2 connection
     * @param headerBytesMax of one request, and of its request line
     * @param bodyBytesMax of one request
     * @param bodyBytesTotalMax of all requests in progress; small bodies may exceed it by an eighth
     * @param handshakeMax how long a client's TLS handshake may take
     * @param idleMax how long a connection may stay without a request, whatever else it sends
     * @param readMax how long a request may take from its first byte to its last
     * @param stallMax how long a client may read nothing of a response
     * @param drainMax how long a closing server waits for requests in progress
     * @param keepAlive when a silent client is considered dead
     */
    public record Limits(
            int connectionsMax,
            int streamsMax,
            int headerBytesMax,
            int bodyBytesMax,
            long bodyBytesTotalMax,
            Duration handshakeMax,
            Duration idleMax,
            Duration readMax,
            Duration stallMax,
            Duration drainMax,
            KeepAlive keepAlive) {
        public static final Limits DEFAULT =
                new Limits(
                        4096,
                        250,
                        64 * 1024,
                        3 * 1024 * 1024,
                        128L * 1024 * 1024,
                        Duration.ofSeconds(10),
                        Duration.ofMinutes(3),
                        Duration.ofSeconds(60),
                        Duration.ofSeconds(60),
                        Duration.ofSeconds(10),
                        KeepAlive.DEFAULT);

        public Limits {
            requireNonNull(keepAlive, "keepAlive");
            if (connectionsMax < 1 || streamsMax < 1 || headerBytesMax < 1024 || bodyBytesMax < 1) {
                throw new IllegalArgumentException("limits must be positive");
            }
            if (bodyBytesTotalMax < bodyBytesMax) {
                throw new IllegalArgumentException("bodyBytesTotalMax is below bodyBytesMax");
            }
            if (!handshakeMax.isPositive()
                    || !idleMax.isPositive()
                    || !readMax.isPositive()
                    || !stallMax.isPositive()
                    || !drainMax.isPositive()) {
                throw new IllegalArgumentException("times must be positive");
            }
        }

        /** Returns a builder that starts with these limits. */
        public Builder toBuilder() {
            return new Builder(this);
        }

        /** Builds limits; not thread-safe. */
        public static final class Builder {
            private int connectionsMax;
            private final int streamsMax;
            private final int headerBytesMax;
            private int bodyBytesMax;
            private final long bodyBytesTotalMax;
            private Duration handshakeMax;
            private Duration idleMax;
            private Duration readMax;
            private Duration stallMax;
            private Duration drainMax;
            private KeepAlive keepAlive;

            private Builder(Limits from) {
                this.connectionsMax = from.connectionsMax;
                this.streamsMax = from.streamsMax;
                this.headerBytesMax = from.headerBytesMax;
                this.bodyBytesMax = from.bodyBytesMax;
                this.bodyBytesTotalMax = from.bodyBytesTotalMax;
                this.handshakeMax = from.handshakeMax;
                this.idleMax = from.idleMax;
                this.readMax = from.readMax;
                this.stallMax = from.stallMax;
                this.drainMax = from.drainMax;
                this.keepAlive = from.keepAlive;
            }

            public Builder connectionsMax(int connectionsMax) {
                this.connectionsMax = connectionsMax;
                return this;
            }

            public Builder bodyBytesMax(int bodyBytesMax) {
                this.bodyBytesMax = bodyBytesMax;
                return this;
            }

            public Builder handshakeMax(Duration handshakeMax) {
                this.handshakeMax = handshakeMax;
                return this;
            }

            public Builder idleMax(Duration idleMax) {
                this.idleMax = idleMax;
                return this;
            }

            public Builder readMax(Duration readMax) {
                this.readMax = readMax;
                return this;
            }

            public Builder stallMax(Duration stallMax) {
                this.stallMax = stallMax;
                return this;
            }

            public Builder drainMax(Duration drainMax) {
                this.drainMax = drainMax;
                return this;
            }

            public Builder keepAlive(KeepAlive keepAlive) {
                this.keepAlive = keepAlive;
                return this;
            }

            public Limits build() {
                return new Limits(
                        connectionsMax,
                        streamsMax,
                        headerBytesMax,
                        bodyBytesMax,
                        bodyBytesTotalMax,
                        handshakeMax,
                        idleMax,
                        readMax,
                        stallMax,
                        drainMax,
                        keepAlive);
            }
        }
    }
}
