package io.trireme.apiserver.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.upstream.ClientIdentity;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.apiserver.upstream.UpstreamTls;
import io.trireme.serving.client.UpstreamException;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/** What goes wrong between this server and another one, and what is said of it. */
final class ForwardingFailuresIT {

    @TempDir Path folder;
    private ForwardingServer passing;

    @BeforeEach
    void open() {
        passing = new ForwardingServer(folder);
    }

    @AfterEach
    void close() throws IOException {
        passing.close();
    }

    private String failure(Forwarding to) {
        var request =
                new ApiRequest(
                        "GET",
                        "/",
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "here");
        var failure =
                assertThrows(
                        UpstreamException.class, () -> passing.upstream.send(request, to).close());
        return failure.reason() + " " + failure.getMessage();
    }

    @Test
    void whatIsNotThereOrAnswersNoHttpIsSaid() throws Exception {
        passing.speaks(peer -> {
            peer.readHead();
            peer.write("SSH-2.0-OpenSSH\r\n\r\n");
        });
        var there = Destination.http("127.0.0.1", passing.otherPort());
        String bad = failure(Forwarding.to(there, "/"));
        assertTrue(bad.startsWith("BAD_REPLY malformed HTTP response: "), bad);
        passing.stopOther();
        assertEquals(
                "UNREACHABLE dial tcp 127.0.0.1:"
                        + passing.otherPort()
                        + ": connect: connection refused",
                failure(Forwarding.to(there, "/")));
    }

    @Test
    void replyThatDoesNotBeginInTimeOrHasAHugeHeadIsAFailure() throws Exception {
        passing.speaks(peer -> {
            if (peer.readHead().getFirst().contains("slow")) {
                assertEquals(-1, peer.in().read());
                return;
            }
            try {
                peer.writeHead("HTTP/1.1 200 OK", "X: " + "x".repeat(100_000));
            } catch (IOException _) {
                // Nobody took it.
            }
        });
        var there = Destination.http("127.0.0.1", passing.otherPort());
        assertEquals(
                "NO_REPLY net/http: timeout awaiting response headers",
                failure(Forwarding.to(there, "/slow").withReplyMax(Duration.ofMillis(100))));
        String huge = failure(Forwarding.to(there, "/huge"));
        assertTrue(huge.startsWith("BAD_REPLY malformed HTTP response: HTTP header"), huge);
    }

    /** TLS: both sides show who they are, and neither takes another one. */
    @Test
    void certificatesAreShownAndChecked() throws Exception {
        var shown = new CompletableFuture<String>();
        passing.speaksTls(peer -> {
            peer.readHead();
            shown.complete(nameOf((SSLSocket) peer.socket()));
            peer.writeHead("HTTP/1.1 200 OK", "Content-Length: 2");
            peer.write("ok");
        });
        var old = passing.wire.pki.client("CN=before-renewal");
        var renewed = passing.wire.pki.client("CN=kubelet-client");
        var identity = new ClientIdentity(List.of(old.certificate()), old.key());
        var tls =
                UpstreamTls.verifying(
                        List.of(passing.wire.pki.certificate()), Optional.of(identity));
        identity.replace(List.of(renewed.certificate()), renewed.key());
        passing.forward(
                to -> Forwarding.to(Destination.https("127.0.0.1", passing.otherPort(), tls), "/"));
        try (var client = passing.wire.client(Version.HTTP_2)) {
            var reply = client.send(passing.wire.request("/").build(), BodyHandlers.ofString());
            assertEquals("200 ok", reply.statusCode() + " " + reply.body());
        }
        assertEquals("CN=kubelet-client", shown.get());
    }

    @Test
    void certificateOfAnotherAuthorityOrNameIsRefused() throws Exception {
        passing.speaksTls(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 200 OK", "Content-Length: 0");
        });
        passing.otherMayFail();
        var own = UpstreamTls.verifying(List.of(passing.wire.pki.certificate()), Optional.empty());
        var stranger =
                UpstreamTls.verifying(
                        List.of(new TestPki("CN=other-ca").certificate()), Optional.empty());
        for (var tls :
                List.of(
                        stranger,
                        own.withServerName("kubelet.example.com"),
                        own.withServerName("kubelet.example.com")
                                .withAlternativeName("other.example.com"),
                        stranger.withAlternativeName("localhost"))) {
            String failure =
                    failure(
                            Forwarding.to(
                                    Destination.https("127.0.0.1", passing.otherPort(), tls), "/"));
            assertTrue(
                    failure.startsWith("TLS tls: failed to verify certificate: x509: "), failure);
        }
        passing.forward(to ->
                Forwarding.to(
                        Destination.https(
                                "127.0.0.1", passing.otherPort(), own.withServerName("localhost")),
                        "/"));
        try (var client = passing.wire.client(Version.HTTP_2)) {
            assertEquals(
                    200,
                    client.send(passing.wire.request("/").build(), BodyHandlers.ofString())
                            .statusCode());
        }
    }

    private static String nameOf(SSLSocket socket) {
        try {
            return socket.getSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return "nobody";
        }
    }
}
