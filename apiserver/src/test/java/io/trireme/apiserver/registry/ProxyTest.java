package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.connect.KubeletConfig;
import io.trireme.apiserver.upstream.AllowedDestinations;
import io.trireme.apiserver.upstream.FakeUpstream;
import io.trireme.apiserver.upstream.UpstreamConfig;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;

/** The proxies to pods and Services. The pod listens on loopback; nothing else may be called. */
final class ProxyTest {
    private static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final InetAddress POD = InetAddress.ofLiteral("192.0.2.7");

    private final List<List<String>> heads = new CopyOnWriteArrayList<>();
    private FakeUpstream pod;
    private TestRegistry registry;

    @BeforeEach
    void open() throws IOException {
        pod = FakeUpstream.plain(this::echo);
        var allowed =
                AllowedDestinations.loopback()
                        .translating(address ->
                                address.equals(POD) ? InetAddress.getLoopbackAddress() : address);
        var config =
                RegistryConfig.defaults()
                        .withUpstream(
                                UpstreamConfig.defaults().withAllowed(allowed),
                                KubeletConfig.defaults());
        registry = TestRegistry.over(new InMemoryStore(), config);
    }

    @AfterEach
    void close() throws IOException {
        registry.close();
        pod.close();
        assertEquals(List.of(), pod.failures());
    }

    private void echo(FakeUpstream.Peer peer) throws IOException {
        var head = peer.readHead();
        heads.add(head);
        if (head.getFirst().startsWith("GET /page")) {
            sendPage(peer, head.getFirst().contains("gzip"));
            return;
        }
        int length = Integer.parseInt(FakeUpstream.Peer.header(head, "Content-Length").orElse("0"));
        byte[] body = peer.in().readNBytes(length);
        peer.writeHead(
                "HTTP/1.1 201 Created",
                "Location: /made",
                "Access-Control-Allow-Origin: *",
                "Content-Length: " + length);
        peer.out().write(body);
    }

    private static void sendPage(FakeUpstream.Peer peer, boolean gzip) throws IOException {
        var page = new ByteArrayOutputStream();
        try (var out = gzip ? new GZIPOutputStream(page) : page) {
            out.write("<a href=\"/next\">wär</a>".getBytes(UTF_8));
        }
        peer.writeHead(
                "HTTP/1.1 200 OK",
                "Content-Type: text/html; charset=utf-8",
                gzip ? "Content-Encoding: gzip" : "X-Other: 1",
                "Content-Length: " + page.size());
        page.writeTo(peer.out());
    }

    private void create(String target, String body) throws InterruptedException {
        var answer = registry.call("POST", target, body);
        assertEquals(201, answer.status(), answer::body);
    }

    private void createPod(String address) throws InterruptedException {
        create(NAMESPACE + "/serviceaccounts", "{\"metadata\": {\"name\": \"default\"}}");
        create(
                NAMESPACE + "/pods",
                """
                {"metadata": {"name": "p"}, "spec": {"containers": [
                 {"name": "c", "image": "i", "ports": [{"containerPort": %d}]}]}}
                """
                        .formatted(pod.port()));
        String status =
                "{\"status\": {\"podIP\": \"%1$s\", \"podIPs\": [{\"ip\": \"%1$s\"}]}}"
                        .formatted(address);
        var running = registry.patch("merge", NAMESPACE + "/pods/p/status", status);
        assertEquals(200, running.status(), running::body);
    }

    private void createService() throws InterruptedException {
        create(
                NAMESPACE + "/services",
                """
                {"metadata": {"name": "s"}, "spec": {"ports": [{"name": "web", "port": 80}]}}
                """);
        create(
                "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
                """
                {"metadata": {"name": "s-1", "labels": {"kubernetes.io/service-name": "s"}},
                 "addressType": "IPv4", "ports": [{"name": "web", "port": %d}],
                 "endpoints": [{"addresses": ["192.0.2.8"], "conditions": {"ready": false}},
                  {"addresses": ["192.0.2.7"]}]}
                """
                        .formatted(pod.port()));
        registry.catchUp();
    }

    private void assertPassesThrough(String proxy) throws InterruptedException {
        var answer =
                registry.call("POST", proxy + "/a/b?x=1", HttpHeaders.of("X-Own", "kept"), "hello");

        assertEquals(201, answer.status(), answer::body);
        assertEquals("hello", answer.body());
        assertEquals(Optional.of(proxy + "/made"), answer.headers().first("Location"));
        assertEquals(Optional.empty(), answer.headers().first("Access-Control-Allow-Origin"));
        var head = heads.getLast();
        assertEquals("POST /a/b?x=1 HTTP/1.1", head.getFirst());
        assertEquals(Optional.of("kept"), FakeUpstream.Peer.header(head, "X-Own"));
        assertEquals(Optional.empty(), FakeUpstream.Peer.header(head, "Authorization"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"p", "p:PORT", "http:p:PORT"})
    void podAnswersAtItsFirstPortOrTheOneThatIsNamed(String name) throws Exception {
        createPod(POD.getHostAddress());
        assertPassesThrough(
                NAMESPACE + "/pods/" + name.replace("PORT", "" + pod.port()) + "/proxy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s:web", "s:80"})
    void readyEndpointAnswersForItsService(String name) throws Exception {
        createService();
        assertPassesThrough(NAMESPACE + "/services/" + name + "/proxy");
    }

    @Test
    void podThatNamesThisMachineIsNotCalled() throws Exception {
        createPod("127.0.0.1");
        var answer = registry.get(NAMESPACE + "/pods/p/proxy/");
        assertEquals("address not allowed", answer.text("/message"));
        assertEquals(0, pod.connections());
    }

    @Test
    void portOfTooManyDigitsIsNoneOfTheService() throws Exception {
        createService();
        var answer = registry.get(NAMESPACE + "/services/s:" + "9".repeat(20) + "/proxy/");
        assertEquals(503, answer.status(), answer::body);
        assertTrue(answer.text("/message").startsWith("no endpoints available"), answer::body);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/page", "/page?gzip"})
    void linksOfAPageStayBehindTheProxy(String page) throws Exception {
        createPod(POD.getHostAddress());
        String proxy = NAMESPACE + "/pods/http:p:" + pod.port() + "/proxy";

        var answer = registry.get(proxy + page);

        assertEquals("<a href=\"" + proxy + "/next\">wär</a>", answer.body());
        assertEquals(Optional.empty(), answer.headers().first("Content-Length"));
        assertEquals(Optional.empty(), answer.headers().first("Content-Encoding"));
    }
}
