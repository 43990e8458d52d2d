package io.trireme.apiserver.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The machine's proxy variables and CAs. The proxies here answer for the destination themselves.
 */
final class MachineSettingsTest {
    private static final String CREDENTIALS = "Basic dXNlcjpwQHNz";
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final TestPki pki = new TestPki("CN=ca");
    private final UpstreamTls tls =
            UpstreamTls.verifying(List.of(pki.certificate()), Optional.empty());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "http://", "https://"})
    void httpsIsTunnelledAndOnlyTheProxySeesItsCredentials(String scheme) throws Exception {
        try (var proxy =
                scheme.equals("https://")
                        ? FakeUpstream.tls(pki.serverTls(), this::tunnel)
                        : FakeUpstream.plain(this::tunnel)) {
            String address = scheme + "user:p%40ss@127.0.0.1:" + proxy.port();

            assertEquals("ok", get("https://webhook.default.svc/a", "https_proxy", address));
        }
        assertEquals(
                List.of("CONNECT webhook.default.svc:443 HTTP/1.1", CREDENTIALS, "GET /a HTTP/1.1"),
                requests);
    }

    @Test
    void certificateInTheTunnelMustBeForTheDestination() throws Exception {
        try (var proxy = FakeUpstream.plain(this::tunnel)) {
            String failure = failure("127.0.0.1:" + proxy.port());

            assertTrue(failure.endsWith(", not idp.test"), failure);
        }
        assertEquals(List.of("CONNECT idp.test:443 HTTP/1.1"), requests);
    }

    @Test
    void plainHttpIsAddressedToTheProxy() throws Exception {
        try (var proxy = FakeUpstream.plain(peer -> answer(peer, OK))) {
            String address = "user:p%40ss@127.0.0.1:" + proxy.port();

            assertEquals("ok", get("http://audit_log.test:81/a?b", "HTTP_PROXY", address));
        }
        assertEquals(List.of("GET http://audit_log.test:81/a?b HTTP/1.1", CREDENTIALS), requests);
    }

    @Test
    void refusalOfTheProxyIsReported() throws Exception {
        try (var proxy =
                FakeUpstream.plain(peer -> answer(peer, "HTTP/1.1 403 Forbidden\r\n\r\n"))) {
            assertEquals(
                    "Get \"https://idp.test\": proxyconnect tcp: 403 Forbidden",
                    failure("127.0.0.1:" + proxy.port()));
        }
    }

    @Test
    void unusableProxyIsReportedWithoutItsPassword() {
        assertEquals(
                "Get \"https://idp.test\": HTTPS_PROXY is not an http or https URL",
                failure("socks5://user:secret@127.0.0.1"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', a.test., false",
        "'', localhost, true",
        "'', ::1, true",
        "*, a.test, true",
        "'b.test, A.test', a.test, true",
        "a.test, x.a.test, true",
        "a.test, xa.test, false",
        ".a.test, a.test, false",
        "*.a.test, x.a.test, true",
        "a.test:443, a.test, true",
        "a.test:80, a.test, false",
        "'a.test,192.0.2.0/24', 192.0.2.7, true",
        "192.0.2.1, 192.0.2.7, false",
        "2001:db8::1, 2001:db8::1, true",
        "[2001:db8::1]:443, 2001:db8::1, true"
    })
    void noProxyAndLoopbackAreExempt(String noProxy, String host, boolean direct) {
        var proxies = new ProxyVariables(Map.of("HTTPS_PROXY", "proxy.test", "NO_PROXY", noProxy));

        assertEquals(direct, proxies.find(Destination.https(host, 443, tls)).isEmpty());
    }

    @Test
    void systemCasAreThoseOfTheFileAndTheDirectories() throws IOException {
        var other = new TestPki("CN=other");
        var more = Files.createDirectory(directory.resolve("more"));
        write(other, more);
        Files.writeString(more.resolve("README"), "no certificate");

        assertEquals(
                Set.of(pki.certificate(), other.certificate()),
                SystemCas.load(
                        Map.of(
                                "SSL_CERT_FILE",
                                write(pki, directory),
                                "SSL_CERT_DIR",
                                more + "-not:" + more)));
    }

    @Test
    void variablesThatNameNoCaTrustNobody() {
        String missing = directory.resolve("missing").toString();

        assertEquals(
                Set.of(),
                SystemCas.load(Map.of("SSL_CERT_FILE", missing, "SSL_CERT_DIR", missing)));
    }

    private static String write(TestPki ca, Path directory) throws IOException {
        return Files.write(directory.resolve("ca.crt"), Base64.getDecoder().decode(ca.caBundle()))
                .toString();
    }

    private void tunnel(FakeUpstream.Peer peer) throws IOException {
        answer(peer, "HTTP/1.0 200 Connection established\r\n\r\n");
        try (var inner =
                pki.serverTls().getSocketFactory().createSocket(peer.socket(), null, true)) {
            answer(new FakeUpstream.Peer(inner), OK);
        }
    }

    private void answer(FakeUpstream.Peer peer, String response) throws IOException {
        var head = peer.readHead();
        requests.add(head.getFirst());
        FakeUpstream.Peer.header(head, "Proxy-Authorization").ifPresent(requests::add);
        peer.write(response);
    }

    private String get(String url, String variable, String proxy) throws Exception {
        var environment = Map.of(variable, proxy, "SSL_CERT_FILE", write(pki, directory));
        var calls = new ConfiguredCalls(tls, 1024, new ProxyVariables(environment));
        var response =
                calls.send(
                        "GET",
                        ConfiguredCalls.url(url),
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Duration.ofSeconds(60));
        return new String(response.body(), UTF_8);
    }

    private String failure(String proxy) {
        return assertThrows(IOException.class, () -> get("https://idp.test", "HTTPS_PROXY", proxy))
                .getMessage();
    }
}
