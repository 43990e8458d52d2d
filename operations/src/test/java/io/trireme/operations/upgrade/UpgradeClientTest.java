package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.client.tls.TlsContexts;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

final class UpgradeClientTest {
    private static final int NO_RESPONSE = 0;
    private static final int LAST = PackageCache.CHUNK_BYTES;

    @TempDir private Path directory;
    private final List<Integer> offsets = new CopyOnWriteArrayList<>();

    @Test
    void onlyThePartThatFailedIsSentAgain() throws Exception {
        upload(200, NO_RESPONSE, 504, 200);

        assertEquals(List.of(0, LAST, LAST, LAST), offsets);
    }

    @Test
    void rejectedPartIsNotSentAgain() {
        assertThrows(ClientErrorException.class, () -> upload(200, 409));

        assertEquals(List.of(0, LAST), offsets);
    }

    private void upload(int... statuses) throws Exception {
        Path file = Files.write(directory.resolve("package"), new byte[LAST + 1]);
        Path pki = directory.resolve("pki");
        ClusterPki.openOrCreate(pki, Instant.now()).issueServer("a", List.of());
        var tls =
                TlsContexts.mutual(
                        pki.resolve("ca.crt"),
                        pki.resolve("a-apiserver.crt"),
                        pki.resolve("a-apiserver.key"));
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(
                UpgradeRoutes.UPLOAD, exchange -> respond(exchange, statuses[offsets.size()]));
        server.start();
        var endpoint =
                Endpoint.of(
                        List.of(URI.create("https://127.0.0.1:" + server.getAddress().getPort())),
                        tls);
        try (var client = new UpgradeClient(new AdminClient(endpoint, Duration.ofMinutes(2)))) {
            client.upload(
                    file,
                    new PackageInfo(
                            PackageFormat.TARBALL,
                            PackageInfo.sha256(file),
                            Files.size(file),
                            Build.own("")),
                    List.of());
        } finally {
            server.stop(0);
        }
    }

    private void respond(HttpExchange exchange, int status) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            int offset =
                    Integer.parseInt(
                            exchange.getRequestURI().getQuery().replaceFirst(".*offset=", ""));
            offsets.add(offset);
            if (status != NO_RESPONSE) {
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody()
                        .write(("{\"complete\": " + (offset == LAST) + "}").getBytes(UTF_8));
            }
        }
    }
}
