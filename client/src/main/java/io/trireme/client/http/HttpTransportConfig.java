package io.trireme.client.http;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.SSLContext;

/**
 * The addresses, TLS context and timeouts for calls to API servers.
 *
 * @param servers tried in this order; each {@code https://host:port}
 * @param connectLimit the timeout for connecting, including the handshake
 * @param callLimit the timeout for a call's whole response, and for a stream's headers
 * @param idleLimit the silence after which a stream is considered broken; keep it well above the
 *     server's bookmark interval of one minute
 */
public record HttpTransportConfig(
        List<URI> servers,
        SSLContext tls,
        Duration connectLimit,
        Duration callLimit,
        Duration idleLimit) {
    public HttpTransportConfig {
        servers = List.copyOf(servers);
        requireNonNull(tls, "tls");
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("no server to call");
        }
        for (var server : servers) {
            if (!"https".equals(server.getScheme()) || server.getHost() == null) {
                throw new IllegalArgumentException("not https://host:port: " + server);
            }
        }
        if (!connectLimit.isPositive() || !callLimit.isPositive() || !idleLimit.isPositive()) {
            throw new IllegalArgumentException(
                    "limits must be positive: "
                            + connectLimit
                            + ", "
                            + callLimit
                            + ", "
                            + idleLimit);
        }
    }

    /** Uses a connect timeout of 5 s, a call timeout of 30 s and an idle timeout of 150 s. */
    public static HttpTransportConfig of(List<URI> servers, SSLContext tls) {
        return new HttpTransportConfig(
                servers,
                tls,
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(150));
    }

    public HttpTransportConfig withLimits(Duration connect, Duration call, Duration idle) {
        return new HttpTransportConfig(servers, tls, connect, call, idle);
    }
}
