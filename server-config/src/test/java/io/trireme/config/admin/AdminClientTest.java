package io.trireme.config.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.client.kubeconfig.KubeconfigCredentials;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A kubeconfig's credentials, as a server sees them. The server rejects the token {@code old1}. */
final class AdminClientTest {
    private static final String CA = "certificate-authority: pki/ca.crt";
    private static final String V1 = "client.authentication.k8s.io/v1";

    /** Prints its argument as the status, with the number of its runs in place of {@code #}. */
    private static final String PLUGIN =
            """
            #!/bin/sh
            cd "$(dirname "$0")"
            printf '%s\\n' "$KUBERNETES_EXEC_INFO" >>runs
            printf '{"kind":"ExecCredential","apiVersion":"%s","status":%s}' "$VERSION" "$1" |
              sed "s/#/$(grep -c . runs)/"
            """;

    @TempDir private static Path root;
    private static HttpsServer server;
    private static final List<String> methods = new CopyOnWriteArrayList<>();
    private static final List<String> hosts = new CopyOnWriteArrayList<>();

    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    @BeforeAll
    static void start() throws IOException {
        var pki = ClusterPki.openOrCreate(root.resolve("pki"), Instant.now());
        pki.issueServer("a", List.of());
        var tls =
                TlsContexts.mutual(
                        pki.issueAdmin().ca(),
                        root.resolve("pki/a-apiserver.crt"),
                        root.resolve("pki/a-apiserver.key"));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(tls) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        var wanted = tls.getDefaultSSLParameters();
                        wanted.setWantClientAuth(true);
                        parameters.setSSLParameters(wanted);
                    }
                });
        server.createContext("/", exchange -> respond((HttpsExchange) exchange));
        server.start();
        assertTrue(Files.writeString(root.resolve("plugin"), PLUGIN).toFile().setExecutable(true));
        Files.writeString(root.resolve("token"), "\ufeffsaved\r\n");
    }

    private static void respond(HttpsExchange exchange) throws IOException {
        try (exchange) {
            methods.add(exchange.getRequestMethod());
            hosts.add(exchange.getRequestHeaders().getFirst("host"));
            exchange.getRequestBody().readAllBytes();
            var headers = exchange.getRequestHeaders();
            String caller =
                    headers.containsKey("authorization")
                            ? headers.getFirst("authorization")
                            : exchange.getSSLSession().getPeerPrincipal().getName();
            exchange.sendResponseHeaders(caller.equals("Bearer old1") ? 401 : 200, 0);
            exchange.getResponseBody()
                    .write(
                            JsonMapper.shared()
                                    .writeValueAsBytes(
                                            headers.getOrDefault(
                                                            "impersonate-user", List.of(caller))
                                                    .getFirst()));
        }
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    @BeforeEach
    void forget() throws IOException {
        methods.clear();
        hosts.clear();
        Files.deleteIfExists(root.resolve("runs"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                              | tokenFile: token                | Bearer saved
                    ''                              | token: t, exec: {command: none} | Bearer t
                    ''                              | token: t, as: ann               | ann
                    tls-server-name: kubernetes     | token: t                        | Bearer t
                    insecure-skip-tls-verify: false | token: t, as-groups: []         | Bearer t
                    """)
    void fieldIsHonoured(String cluster, String user, String caller) throws Exception {
        assertEquals(caller, caller(endpoint(CA + ", " + cluster, user)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    tls-server-name: other         | token: t                    | not valid for the tls-server-name other
                    '' | token: t, as: ann, as-groups: [a]                       | as-groups is not supported
                    '' | auth-provider: {name: oidc}                             | auth-provider is not supported
                    '' | ''                                                      | needs a client certificate, a token or
                    '' | token: "sec\\nret"                                      | characters that a header cannot carry
                    '' | exec: {apiVersion: @alpha1, command: sh}                | apiVersion must be
                    '' | exec: {apiVersion: @, command: sh}                      | interactiveMode must be
                    '' | exec: {apiVersion: @beta1, command: ./no, installHint: Get it} | Get it
                    '' | exec: {apiVersion: @beta1, command: sh, args: [-c, exit 3]}    | plugin sh exited with code 3
                    '' | exec: {apiVersion: @beta1, command: echo, args: [secret]}      | did not print JSON
                    '' | exec: {apiVersion: @beta1, command: echo, args: ["{}"]}        | did not print an ExecCredential
                    """)
    void mistakeIsNamedAndNothingIsSent(String cluster, String user, String message) {
        assertFails(message, CA + ", " + cluster, user.replace("@", V1));
    }

    @Test
    void withoutACaOnlyPublicOnesAreTrusted() {
        assertFails("certification path", "", "token: t");
        assertFails("certification path", "insecure-skip-tls-verify: true", "token: t");
    }

    @Test
    void pluginMustPrintACredential() {
        assertFails("must print a token", CA, plugin(V1, Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {V1, V1 + "beta1"})
    void pluginRunsAgainOnlyWhenItsTokenExpires(String version) throws Exception {
        Endpoint endpoint =
                endpoint(
                        CA,
                        plugin(
                                version,
                                Map.of(
                                        "token",
                                        "t#",
                                        "expirationTimestamp",
                                        "2030-01-01T02:00:00+01:00")));
        assertEquals(
                List.of("Bearer t1", "Bearer t1"), List.of(caller(endpoint), caller(endpoint)));
        now = now.plus(Duration.ofHours(1));
        assertEquals("Bearer t2", caller(endpoint));

        JsonNode info =
                JsonMapper.shared().readTree(Files.readAllLines(root.resolve("runs")).getFirst());
        assertEquals(version, info.path("apiVersion").asString());
        assertEquals(
                endpoint.servers().getFirst().toString(),
                info.at("/spec/cluster/server").asString());
        assertEquals(
                Base64.getEncoder().encodeToString(Files.readAllBytes(root.resolve("pki/ca.crt"))),
                info.at("/spec/cluster/certificate-authority-data").asString());
    }

    @Test
    void rejectedTokenIsReplaced() throws Exception {
        assertEquals("Bearer old2", caller(endpoint(CA, plugin(V1, Map.of("token", "old#")))));
    }

    @Test
    void secondRejectionIsFinal() throws Exception {
        Endpoint endpoint = endpoint(CA, plugin(V1, Map.of("token", "old1")));
        assertEquals(
                401, assertThrows(ErrorResponseException.class, () -> caller(endpoint)).code());
        assertEquals(List.of("POST", "POST"), methods);
    }

    @Test
    void pluginMayPrintACertificate() throws Exception {
        var admin = ClusterPki.admin(root.resolve("pki"));
        var status =
                Map.of(
                        "clientCertificateData",
                        Files.readString(admin.certificate()),
                        "clientKeyData",
                        Files.readString(admin.key()));
        assertTrue(caller(endpoint(CA, plugin(V1, status))).contains("O=system:masters"));
    }

    @Test
    void writeForAnotherServerIsSentOnceToTheNamedAddress() throws Exception {
        Endpoint any = endpoint(CA, "token: t");

        assertEquals(
                "Bearer t",
                caller(new Endpoint(any.servers(), any.credentials(), Optional.of("b"))));

        assertEquals(List.of("POST"), methods);
        assertEquals(List.of(any.servers().getFirst().getAuthority()), hosts);
    }

    @Test
    void clientStaysWithAServerThatRespondsSlowly() throws Exception {
        Endpoint one = endpoint(CA, "token: t");
        URI first = one.servers().getFirst();
        URI second = URI.create("https://localhost:" + first.getPort());
        server.createContext(
                "/slow",
                exchange -> {
                    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(400));
                    respond((HttpsExchange) exchange);
                });

        try (var client = new AdminClient(one.at(List.of(first, second)), Duration.ofMinutes(2))) {
            assertEquals("Bearer t", client.post("/slow", Map.of(), String.class));
            assertEquals("Bearer t", client.post("/", Map.of(), String.class));
        }

        assertEquals(List.of(first.getAuthority(), first.getAuthority()), hosts);
    }

    @Test
    void addressFromTheLeaseOfASilentServerIsNeverCalled() throws Exception {
        Endpoint entry = endpoint(CA, "token: t");
        URI url = entry.servers().getFirst();
        String document =
                """
                {"servers": [
                  {"name": "a", "reachable": true, "apiUrl": "%s"},
                  {"name": "b", "reachable": true, "apiUrl": "https://127.0.0.2:1"},
                  {"name": "c", "reachable": false, "apiUrl": "https://127.0.0.9:1", "peerAddress": "127.0.0.3:2"}]}
                """
                        .formatted(url);
        server.createContext(
                "/trireme/v1/cluster",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(document.getBytes(StandardCharsets.UTF_8));
                    }
                });
        var cluster = new RemoteCluster(entry, Duration.ofMinutes(2));

        assertEquals("127.0.0.3:1", cluster.servers().getLast().api().toString());
        assertEquals(List.of(url, URI.create("https://127.0.0.2:1")), cluster.find().servers());
    }

    private void assertFails(String message, String cluster, String user) {
        var failure = assertThrows(Exception.class, () -> caller(endpoint(cluster, user)));
        assertTrue(failure.getMessage().contains(message), failure::toString);
        assertFalse(failure.getMessage().replace("\n", "").contains("secret"), failure::toString);
        assertEquals(List.of(), methods);
    }

    private static String plugin(String version, Map<String, String> status) {
        return "exec: {apiVersion: %s, command: ./plugin, interactiveMode: Never, provideClusterInfo: true, env: [{name: VERSION, value: %s}], args: ['%s']}"
                .formatted(version, version, JsonMapper.shared().writeValueAsString(status));
    }

    private Endpoint endpoint(String cluster, String user) throws IOException {
        URI url = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
        Path file =
                Files.writeString(
                        root.resolve("kubeconfig"),
                        "clusters: [{cluster: {server: '%s', %s}}]\nusers: [{user: {%s}}]"
                                .formatted(url, cluster, user));
        return new Endpoint(
                List.of(url),
                new KubeconfigCredentials(KubeconfigContext.read(file), () -> now),
                Optional.empty());
    }

    private static String caller(Endpoint endpoint) throws IOException, InterruptedException {
        try (var client = new AdminClient(endpoint, Duration.ofMinutes(2))) {
            return client.post("/", Map.of(), String.class);
        }
    }
}
