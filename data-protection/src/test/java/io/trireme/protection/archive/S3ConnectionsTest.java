package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import software.amazon.awssdk.core.exception.SdkClientException;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;

final class S3ConnectionsTest {
    private static final URI BUCKET = URI.create("https://minio.corp.test/backups");

    @Test
    void noProxyMatchesBySuffix() {
        // This proxy is rejected when it is chosen, before anything is sent.
        var connections =
                new S3Connections(
                        Map.of(
                                "HTTPS_PROXY",
                                "https://ann:secret@127.0.0.1:1",
                                "NO_PROXY",
                                ".corp.test"),
                        Optional.empty());

        assertFalse(connections.createConnection(BUCKET).usingProxy());
        var e =
                assertThrows(
                        SdkClientException.class,
                        () -> connections.createConnection(URI.create("https://minio.other.test")));
        assertTrue(e.getMessage().contains("cannot use TLS to a proxy"), e::getMessage);
    }

    @Test
    void tunnelIsAuthenticated() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var proxy = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
            proxy.setSoTimeout(30_000);
            var connections =
                    new S3Connections(
                            Map.of(
                                    "HTTPS_PROXY",
                                    "http://ann:p%40ss@127.0.0.1:" + proxy.getLocalPort()),
                            Optional.empty());
            var call =
                    threads.submit(() ->
                            assertThrows(
                                    IOException.class,
                                    connections.createConnection(BUCKET)::connect));

            var _ = respond(proxy, "407 Denied\r\nProxy-Authenticate: Basic realm=\"a\"");
            List<String> request = respond(proxy, "502 Bad Gateway");

            assertEquals("CONNECT minio.corp.test:443 HTTP/1.1", request.getFirst());
            assertTrue(
                    request.stream()
                            .anyMatch("Proxy-Authorization: Basic YW5uOnBAc3M="::equalsIgnoreCase),
                    request::toString);
            assertTrue(call.get().getMessage().contains("502"));
        }
    }

    private static List<String> respond(ServerSocket proxy, String status) throws IOException {
        try (var socket = proxy.accept();
                var in =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
            List<String> request = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            socket.getOutputStream()
                    .write(
                            ("HTTP/1.1 "
                                            + status
                                            + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                                    .getBytes(UTF_8));
            return request;
        }
    }
}
