package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.tls.TlsContexts;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.Credential;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;

import javax.net.ssl.SSLSocket;

/** A running server presents renewed certificates on every port. */
final class CertificateReloadIT {
    @TempDir private Path directory;

    @Test
    void renewedCertificatesAreServedAndOpenConnectionsStay() throws Exception {
        var cluster = TestCluster.of(directory, 1);
        ServerConfig config = cluster.configuration("server-1");
        var api = config.certificates().get(0);
        var ports =
                Map.of(
                        api,
                        config.apiBind(),
                        config.certificates().get(1),
                        config.raftBind(),
                        config.certificates().get(2),
                        config.etcd().orElseThrow().bind());
        try (var _ = cluster.open(FIRST);
                var open = connect(api, config.apiBind())) {
            assertEquals("HTTP/1.1 200 OK", livez(open));
            var command = new CommandRun();

            assertEquals(
                    0,
                    command.run("certificates", "renew", "--dir", directory.toString()),
                    command.err::toString);

            for (var port : ports.entrySet()) {
                X509Certificate renewed = Credential.read(port.getKey()).chain().getFirst();
                patiently().until(() -> renewed.equals(presented(port.getKey(), port.getValue())));
            }
            assertNotEquals(
                    Credential.read(api).chain().getFirst(),
                    open.getSession().getPeerCertificates()[0]);
            assertEquals("HTTP/1.1 200 OK", livez(open));
        }
    }

    private static X509Certificate presented(ServerConfig.Shown files, HostPort address)
            throws IOException {
        try (var socket = connect(files, address)) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static SSLSocket connect(ServerConfig.Shown files, HostPort address)
            throws IOException {
        var tls = TlsContexts.mutual(files.authority(), files.certificate(), files.key());
        if (files.certificate().toString().endsWith("-apiserver.crt")) {
            var admin = ClusterPki.admin(files.authority().getParent());
            tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        } else if (files.certificate().toString().endsWith("-etcd.crt")) {
            var client = ClusterPki.etcdClient(files.authority().getParent());
            tls = TlsContexts.mutual(client.ca(), client.certificate(), client.key());
        }
        var socket =
                (SSLSocket) tls.getSocketFactory().createSocket(address.host(), address.port());
        socket.setSoTimeout(60_000);
        socket.startHandshake();
        return socket;
    }

    /** Reads the whole response, which is "ok", and returns its status line. */
    private static String livez(SSLSocket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        var response = new StringBuilder();
        while (!response.toString().endsWith("\r\n\r\nok")) {
            int next = socket.getInputStream().read();
            assertNotEquals(-1, next, response::toString);
            response.append((char) next);
        }
        return response.toString().strip().lines().findFirst().orElseThrow();
    }
}
