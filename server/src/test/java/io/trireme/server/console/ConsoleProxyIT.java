package io.trireme.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.kubeconfig.Credentials;
import io.trireme.config.admin.Endpoint;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The proxy in front of two fake servers. Its kubeconfig names only the first. */
@Timeout(60)
final class ConsoleProxyIT {
    private static final TestPki PKI = new TestPki("CN=console");
    private static final String CLUSTER = "GET /trireme/v1/cluster";
    private static final String HOST = "Host: 127.0.0.1:8001";

    private FakeServer first;
    private FakeServer second;
    private ProxyAccess access;
    private ConsoleProxy proxy;

    @BeforeEach
    void startServers() throws IOException {
        first = new FakeServer("first", PKI.serverTls());
        second = new FakeServer("second", PKI.serverTls());
        first.members = List.of(first, second);
    }

    @AfterEach
    void close() {
        if (proxy != null) {
            proxy.close();
        }
        first.close();
        second.close();
    }

    @Test
    void aReadCarriesTheKubeconfigsTokenAndOnlyTheBrowsersAccept() throws Exception {
        open(false);

        String response =
                send(
                        "GET /api/v1/nodes?limit=1",
                        HOST,
                        "Accept: application/json;as=Table",
                        "Authorization: Bearer other",
                        "Impersonate-User: admin");

        assertStatus(200, response);
        var forwarded = first.requests.getLast();
        assertEquals("/api/v1/nodes?limit=1", forwarded.getRequestURI().toString());
        var headers = forwarded.getRequestHeaders();
        assertEquals(List.of("Bearer secret"), headers.get("Authorization"));
        assertEquals(List.of("application/json;as=Table"), headers.get("Accept"));
        assertFalse(headers.containsKey("Impersonate-User"));
        assertFalse(response.contains("secret"), response);
    }

    @Test
    void explanationOfANodeIsForwarded() throws Exception {
        open(false);

        assertStatus(200, send("GET /trireme/v1/explain/nodes/n1.example", HOST));

        assertEquals(
                "/trireme/v1/explain/nodes/n1.example",
                first.requests.getLast().getRequestURI().toString());
    }

    @Test
    void otherMethodsPathsHostsAndOriginsAreNotForwarded() throws Exception {
        open(false);
        first.requests.clear();

        assertStatus(405, send("DELETE /api/v1/nodes", HOST));
        assertStatus(404, send("GET /api/v1/secrets", HOST));
        assertStatus(404, send("GET /api/v1/nodes/n1/proxy/pods", HOST));
        assertStatus(404, send("GET /api/v1/nodes/../secrets", HOST));
        assertStatus(404, send("GET /trireme/v1/explain/nodes/..", HOST));
        assertStatus(403, send(CLUSTER));
        assertStatus(403, send(CLUSTER, "Host: localhost.example.org:8001"));
        assertStatus(403, send("GET /trireme/console/", "Host: example.org"));
        assertStatus(403, send(CLUSTER, HOST, "Origin: http://127.0.0.1:3000"));
        assertStatus(403, send(CLUSTER, HOST, "Origin: null"));
        assertStatus(403, send(CLUSTER, HOST, "Sec-Fetch-Site: same-site"));
        assertStatus(200, send("GET /trireme/console/", HOST, "Sec-Fetch-Site: cross-site"));
        assertEquals(List.of(), first.requests);
    }

    @Test
    void anUntrustedConnectionNeedsTheCode() throws Exception {
        open(true);

        assertStatus(200, send("GET /trireme/console/", HOST));
        assertStatus(401, send(CLUSTER, HOST));
        assertStatus(401, send(CLUSTER, HOST, "Authorization: Bearer wrong"));
        assertStatus(200, send(CLUSTER, HOST, "Authorization: Bearer " + access.code()));
    }

    @Test
    void expiredCredentialsAreNotTakenForAWrongCode() throws Exception {
        open(false);
        first.status = 401;

        String response = send(CLUSTER, HOST);

        assertStatus(502, response);
        assertTrue(response.contains("rejects the kubeconfig's credentials"), response);
    }

    @Test
    void aStoppedServerIsReplacedByOneThatItReported() throws Exception {
        open(false);

        first.close();

        assertServedBy("second");
    }

    @Test
    void aReadOfTheHistoryThatEndedAServerDoesNotReachTheNext() throws Exception {
        open(false);
        first.fatalPath = "/trireme/v1/history";
        second.fatalPath = first.fatalPath;

        assertStatus(502, send("GET /trireme/v1/history", HOST));

        assertServedBy("second");
    }

    @Test
    void aReadOfTheHistoryPassesAServerThatHadStopped() throws Exception {
        open(false);

        first.close();

        assertStatus(200, send("GET /trireme/v1/history", HOST));
    }

    @Test
    void aWatchEndsWhenItsServerGoesSilent() throws Exception {
        open(false);

        watchUntilItEnds(() -> first.silent = true);

        assertServedBy("second");
    }

    @Test
    void aWatchEndsWhenOnlyAnotherServerHasAQuorum() throws Exception {
        open(false);

        watchUntilItEnds(() -> first.quorum = false);

        assertServedBy("second");
    }

    @Test
    void theLastServerIsUsedWithoutAQuorumUntilItStopsToo() throws Exception {
        open(false);
        second.quorum = false;

        first.close();
        assertServedBy("second");
        second.close();
        assertStatus(502, send(CLUSTER, HOST));
    }

    @Test
    void aStartThatCannotWorkSaysWhy() {
        first.status = 401;
        assertEquals(first.address() + " rejects the credentials", startFailure("secret"));
        first.status = 404;
        assertTrue(startFailure("secret").endsWith("is not a Trireme server that has the console"));

        first.close();
        assertEquals(
                "no server responds: %s at %s: cannot connect; start the cluster, or name another server with --server"
                        .formatted(CLUSTER, first.address()),
                startFailure("secret"));
    }

    @Test
    void aPortInUseNamesTheOption() throws Exception {
        open(false);
        int port = proxy.url().getPort();

        String message =
                assertThrows(
                                IOException.class,
                                () -> ConsoleProxy.open(port, upstreams("secret"), access))
                        .getMessage();

        assertTrue(message.startsWith("cannot listen on 127.0.0.1:" + port), message);
        assertTrue(message.endsWith("leave out --port to take a free one"), message);
    }

    private String startFailure(String token) {
        return assertThrows(IOException.class, upstreams(token)::connect).getMessage();
    }

    private Upstreams upstreams(String token) {
        URI server = first.address();
        var credentials =
                new Credentials.Snapshot(
                        PKI.clientTls(), Map.of("authorization", "Bearer " + token));
        return new Upstreams(
                new Endpoint(List.of(server), () -> credentials, Optional.empty()),
                List.of(),
                true);
    }

    private void open(boolean requireCode) throws IOException, InterruptedException {
        var upstreams = upstreams("secret");
        upstreams.connect();
        access = new ProxyAccess(new SecureRandom(), requireCode);
        proxy = ConsoleProxy.open(0, upstreams, access);
    }

    private void watchUntilItEnds(Runnable fault) throws IOException {
        var url = proxy.url().resolve("/trireme/v1/cluster?watch=true").toURL();
        try (var lines = new BufferedReader(new InputStreamReader(url.openStream(), UTF_8))) {
            assertTrue(lines.readLine().contains("first"));
            fault.run();
            assertTrue(lines.lines().allMatch(line -> line.contains("first")));
        }
    }

    private void assertServedBy(String server) throws IOException {
        String response = send(CLUSTER, HOST);
        assertTrue(response.contains("\"server\":\"" + server + '"'), response);
    }

    private static void assertStatus(int status, String response) {
        assertTrue(response.startsWith("HTTP/1.1 " + status), response);
    }

    private String send(String request, String... headers) throws IOException {
        try (var socket = new Socket(proxy.url().getHost(), proxy.url().getPort())) {
            String head = request + " HTTP/1.1\r\nConnection: close\r\n";
            for (String header : headers) {
                head += header + "\r\n";
            }
            socket.getOutputStream().write((head + "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
