package io.trireme.deploy.balancer;

import io.trireme.apiserver.server.ApiServer;
import io.trireme.config.HostPort;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * Asks {@code /readyz} of an API server as an anonymous client, on a connection of its own each
 * time: a process that accepts but no longer answers must be found out.
 */
final class ReadinessProbe {
    private static final int RESPONSE_BYTES_MAX = 2_048;
    private static final Pattern UNHEALTHY =
            Pattern.compile("(?im)^" + ApiServer.UNHEALTHY_SERVERS + ": (\\d{1,3})");

    private final Supplier<SSLContext> tls;
    private final Duration limit;

    ReadinessProbe(Supplier<SSLContext> tls, Duration limit) {
        this.tls = tls;
        this.limit = limit;
    }

    /**
     * What a server answered.
     *
     * @param reason why it is not ready, empty when it is
     * @param unhealthyServers how many servers it finds unhealthy
     */
    record Answer(Health health, String reason, int unhealthyServers) {
        Answer(Health health, String reason) {
            this(health, reason, 0);
        }
    }

    Answer probe(HostPort address) {
        int limitMillis = Math.toIntExact(limit.toMillis());
        try (var plain = new Socket()) {
            plain.connect(address.socketAddress(), limitMillis);
            plain.setSoTimeout(limitMillis);
            try (var socket =
                    (SSLSocket)
                            tls.get()
                                    .getSocketFactory()
                                    .createSocket(plain, address.host(), address.port(), true)) {
                var parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.getOutputStream()
                        .write(
                                ("GET /readyz HTTP/1.1\r\nHost: "
                                                + address
                                                + "\r\nUser-Agent: trireme-balancer\r\n"
                                                + "Connection: close\r\n\r\n")
                                        .getBytes(StandardCharsets.US_ASCII));
                var status =
                        new String(
                                socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
                if (status.endsWith(" 200")) {
                    var rest =
                            new String(
                                    socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX),
                                    StandardCharsets.US_ASCII);
                    var header = UNHEALTHY.matcher(rest);
                    return new Answer(
                            Health.READY,
                            "",
                            header.find() ? Integer.parseInt(header.group(1)) : 0);
                }
                return status.isEmpty()
                        ? new Answer(Health.SILENT, "closed the connection without a response")
                        : new Answer(Health.UNREADY, "/readyz returned \"" + status + "\"");
            }
        } catch (IOException e) {
            return new Answer(
                    Health.SILENT,
                    e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        }
    }
}
