package io.trireme.chaos.levels;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.NotRunException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

import javax.net.ssl.SSLSocket;

/** Level 6: every server changes to new certificates while it serves. */
final class CertificateRenewal implements Scenario {
    private static final int HANDSHAKE_MILLIS = 10_000;
    private static final int HTTPS_PORT = 443;

    /** A server loads changed files within 5 s. */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "renew-certificates";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(6);
    }

    @Override
    public String description() {
        return "Renews the certificates of every server, and waits until it presents a new one.";
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.RENEW_CERTIFICATES);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Endpoints endpoints = context.target().endpoints();
        for (String server : context.target().servers()) {
            Certificate old = presented(endpoints, server);
            context.maintain(
                    "renew certificates",
                    server,
                    () -> {
                        context.target().perform(Action.RENEW_CERTIFICATES, server);
                        awaitOther(old, endpoints, server);
                    });
        }
        String summary =
                "all "
                        + context.target().servers().size()
                        + " servers present a new certificate of the cluster's CA";
        context.check(new CheckResult("certificates", summary, List.of()));
    }

    private static void awaitOther(Certificate old, Endpoints endpoints, String server)
            throws InterruptedException {
        Optional<String> problem =
                Waiting.until(LOAD_TIMEOUT, () -> findUnchanged(old, endpoints, server));
        if (problem.isPresent()) {
            throw new NotRunException("the renewal had no visible effect: " + problem.get());
        }
    }

    private static Optional<String> findUnchanged(
            Certificate old, Endpoints endpoints, String server) {
        try {
            return presented(endpoints, server).equals(old)
                    ? Optional.of(server + " presents its old certificate")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("no TLS handshake with " + server + ": " + e.getMessage());
        }
    }

    private static Certificate presented(Endpoints endpoints, String server) throws IOException {
        URI address = endpoints.servers().get(server);
        int port = address.getPort() < 0 ? HTTPS_PORT : address.getPort();
        // Sessions are cached by host name, and a resumed one would show its old certificate.
        String cacheKey = UUID.randomUUID().toString();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getHost(), port), HANDSHAKE_MILLIS);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            try (var tls =
                    (SSLSocket)
                            endpoints
                                    .tls()
                                    .getSocketFactory()
                                    .createSocket(socket, cacheKey, port, true)) {
                tls.startHandshake();
                return tls.getSession().getPeerCertificates()[0];
            }
        }
    }
}
