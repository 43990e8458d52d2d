package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.api.io.SslContexts;
import io.trireme.common.pem.Pem;
import io.trireme.serving.http.TestPki;

import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;

/** Node n1 calls node n2, at an address that no certificate has. */
final class PeerTlsIT {
    private final TestPki cluster = new TestPki("CN=cluster");

    @TempDir private Path root;

    private static String subject(String node) {
        return "O=system:nodes,CN=system:node:" + node;
    }

    private int call(TestPki issuer, String servingNode) throws IOException {
        var serving =
                issuer.issue(
                        subject(servingNode), KeyPurposeId.id_kp_serverAuth, Duration.ofDays(1));
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        SslContexts.of(
                                SslContexts.trusting(List.of(cluster.certificate())),
                                SslContexts.presenting(
                                        List.of(serving.certificate()), serving.key()))));
        server.start();
        try (var directory = DataDirectory.open(root)) {
            var own = cluster.client(subject("n1"));
            directory.write(
                    NodeCertificate.client("n1").fileName(),
                    new Credential(List.of(own.certificate()), own.key()).pem());
            byte[] ca = Pem.text(List.of(cluster.certificate())).getBytes(US_ASCII);
            var url = URI.create("https://127.0.0.1:" + server.getAddress().getPort()).toURL();
            var connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(
                    new PeerTls(directory, "n1", () -> Pem.certificates(ca))
                            .to("n2")
                            .getSocketFactory());
            return connection.getResponseCode();
        } finally {
            server.stop(0);
        }
    }

    @Test
    void nodeIsKnownByItsSubject() throws IOException {
        assertEquals(404, call(cluster, "n2"));
    }

    @Test
    void anotherNodeIsRejected() {
        String message =
                assertThrows(SSLHandshakeException.class, () -> call(cluster, "n3")).getMessage();

        assertTrue(message.contains("the certificate is not that of node n2"), message);
    }

    @Test
    void anotherCaIsRejected() {
        assertThrows(SSLHandshakeException.class, () -> call(new TestPki("CN=cluster"), "n2"));
    }
}
