package io.trireme.store.etcd;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.trireme.store.memory.InMemoryStore;
import io.trireme.store.ratis.TestAuthority;
import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import javax.security.auth.x500.X500Principal;

/** In base64, the key {@code a} is {@code YQ==}, and {@code b} is {@code Yg==}. */
@Timeout(120)
class JsonGatewayIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String MEBIBYTE = Base64.getEncoder().encodeToString(new byte[1 << 20]);

    @TempDir private Path directory;
    private final InMemoryStore store = new InMemoryStore();
    private final List<GatewayClient> clients = new ArrayList<>();
    private TestAuthority authority;
    private EtcdServer server;

    @BeforeEach
    void open() {
        authority = new TestAuthority(directory, "etcd");
        // The server's own certificate may do everything, so a call with its rights would show.
        StoreTls files = authority.issue("member", new X500Principal("CN=root,O=system:masters"));
        var tls = new EtcdTls(files.authority(), files.certificate(), files.key());
        var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var limits = EtcdLimits.DEFAULT.withAnswerBytesMax(48 << 20);
        server = EtcdServer.open(new EtcdConfig("test", bind, Map.of(), tls, limits), store);
    }

    @AfterEach
    void close() {
        clients.forEach(GatewayClient::close);
        server.close();
        store.close();
    }

    @Test
    void everyMethodOfEtcdHasAPath() {
        assertEquals(
                server.metrics().methods().stream()
                        .filter(calls -> !calls.service().startsWith("grpc.health"))
                        .map(calls -> calls.service() + "/" + calls.method())
                        .collect(Collectors.toSet()),
                GatewayRoutes.METHODS.values().stream()
                        .map(MethodDescriptor::getFullMethodName)
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void callsAndErrorsHaveEtcdsForm(HttpClient.Version protocol) throws Exception {
        GatewayClient client = client("CN=app", protocol);

        assertEquals(protocol, client.open("/v3/maintenance/status", "").version());
        assertEquals("200 {}", client.post("/v3/kv/put", "{'key':'YQ==','value':'Yg==','x':[1]}"));
        assertEquals(
                "200 {'kvs':[{'key':'YQ==','create_revision':'2','mod_revision':'2','version':'1'}],'count':'1'}",
                client.post("/v3beta/kv/range", "{'key':'YQ==','keysOnly':true}"));
        assertEquals(
                "404 " + error(5, "etcdserver: requested lease not found"),
                client.post("/v3/lease/revoke", "{'ID':7}"));
        assertEquals(
                "400 " + error(3, "etcdserver: key is not provided"),
                client.post("/v3/kv/put", ""));
        assertEquals("404 Not Found\n", client.post("/v3/kv/other", "{}"));
        assertEquals(
                "200 {'result':{'ID':'1'}}\n{'result':{'ID':'2'}}\n",
                client.post("/v3/lease/keepalive", "{'ID':1} {'ID':'2'}\n"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void badRequestsChangeNothingAndLeaveTheConnectionUsable(HttpClient.Version protocol)
            throws Exception {
        GatewayClient client = client("CN=app", protocol);
        for (String bad :
                List.of(
                        "{'key':'YQ=='",
                        "[]",
                        "{'key':'!'}",
                        "{'key':'YQ==','lease':1e999999999}",
                        "{'key':'YQ==','x':[1;2]}")) {
            assertEquals("400", client.post("/v3/kv/put", bad).substring(0, 3), bad);
        }
        assertEquals(
                "400",
                client.post(
                                "/v3/kv/txn",
                                "{'compare':[{'key':'YQ==','result':'greater'}],'success':[{'request_put':{'key':'YQ=='}}]}")
                        .substring(0, 3));
        assertEquals(
                "400 " + error(3, "etcdserver: request is too large"),
                client.post("/v3/kv/put", "{'key':'YQ==','value':'" + "A".repeat(3 << 20) + "'}"));
        for (String large :
                List.of(
                        "'" + "A".repeat(14 << 20) + "'",
                        "[" + "0,".repeat(200_000) + "0]",
                        "[".repeat(200) + "]".repeat(200))) {
            assertEquals(
                    "429",
                    client.post("/v3/kv/put", "{'key':'YQ==','x':" + large + "}").substring(0, 3));
        }
        assertEquals("200 {}", client.post("/v3/kv/range", "{'key':'YQ=='}"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void aRequestHasTheRightsOfItsTokenOrElseOfItsCertificate(HttpClient.Version protocol)
            throws Exception {
        GatewayClient operator = client("CN=admin,O=system:masters", protocol);
        for (String step :
                List.of(
                        "user/add {'name':'root','options':{'no_password':true}}",
                        "role/add {'name':'root'}",
                        "user/grant {'user':'root','role':'root'}",
                        "user/add {'name':'app','password':'secret'}",
                        "role/add {'name':'a'}",
                        "role/grant {'name':'a','perm':{'permType':'READWRITE','key':'YQ=='}}",
                        "user/grant {'user':'app','role':'a'}",
                        "enable {}")) {
            String[] words = step.split(" ", 2);
            assertEquals("200 {}", operator.post("/v3/auth/" + words[0], words[1]), step);
        }
        GatewayClient app = client("CN=app", protocol);
        GatewayClient nameless = client("O=other", protocol);
        String token =
                nameless.post("/v3/auth/authenticate", "{'name':'app','password':'secret'}")
                        .replaceAll("200 \\{'token':'(.*)'}", "$1");
        String denied = "403 " + error(7, "etcdserver: permission denied");
        String a = "{'key':'YQ=='}";
        String b = "{'key':'Yg=='}";

        assertEquals("200 {}", app.post("/v3/kv/put", a));
        assertEquals(denied, app.post("/v3/kv/put", b));
        assertEquals(denied, app.post("/v3/auth/disable", "{}"));
        assertEquals("200 {}", nameless.post("/v3/kv/put", a, "Authorization", token));
        assertEquals("200 {}", nameless.post("/v3/kv/put", a, "Authorization", "Bearer " + token));
        assertEquals(
                "400 " + error(3, "etcdserver: user name is empty"),
                nameless.post("/v3/kv/put", a));
        assertEquals(denied, operator.post("/v3/kv/put", b, "Grpc-Metadata-Token", token));
        assertEquals(
                "401 " + error(16, "etcdserver: invalid auth token"),
                operator.post("/v3/kv/put", b, "Authorization", "other"));
        assertEquals(
                "403 {'error':{'grpc_code':7,'http_code':403,'message':'etcdserver: permission denied','http_status':'Forbidden'}}\n",
                app.post("/v3/maintenance/snapshot", "{}"));
        try (var watch = app.stream("/v3/watch", "{'create_request':" + b + "}")) {
            assertTrue(watch.readLine().contains("permission denied"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void aWatchStreamsUntilItsClientOrTheServerGoes(HttpClient.Version protocol) throws Exception {
        GatewayClient client = client("CN=app", protocol);
        String create = "{'create_request':{'key':'YQ=='}}";
        try (var watch = client.stream("/v3/watch", create)) {
            assertEquals("{'result':{'created':true}}", GatewayClient.plain(watch.readLine()));
            client.post("/v3/kv/put", "{'key':'YQ=='}");
            assertEquals(
                    "{'result':{'events':[{'kv':{'key':'YQ==','create_revision':'2','mod_revision':'2','version':'1'}}]}}",
                    GatewayClient.plain(watch.readLine()));
        }
        await().atMost(LIMIT).until(() -> calls("Watch").handled().containsKey("Canceled"));

        try (var watch = client.stream("/v3/watch", create)) {
            watch.readLine();
            server.close();
            assertEquals(
                    "{'error':{'grpc_code':14,'http_code':503,'message':'etcdserver: server stopped','http_status':'Service Unavailable'}}",
                    GatewayClient.plain(watch.readLine()));
            assertNull(watch.readLine());
        }
    }

    @Test
    void aWaitingCallEndsAtItsTimeoutAndLeavesTheQueue() throws Exception {
        GatewayClient client = client("CN=app", HttpClient.Version.HTTP_1_1);
        client.post("/v3/lock/lock", "{'name':'YQ=='}");

        assertEquals(
                "504 " + error(4, "context deadline exceeded"),
                client.post("/v3/lock/lock", "{'name':'YQ=='}", "Grpc-Timeout", "300m"));

        String count = "{'key':'YQ==','range_end':'Yg==','count_only':true}";
        await().atMost(LIMIT)
                .until(() -> client.post("/v3/kv/range", count).equals("200 {'count':'1'}"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void aClientThatDoesNotReadHoldsItsBudgetAndStallsItsWatch(HttpClient.Version protocol)
            throws Exception {
        GatewayClient client = client("CN=app", protocol);
        int keys = 24;
        for (byte i = 0; i < keys; i++) {
            String key = Base64.getEncoder().encodeToString(new byte[] {'a', i});
            client.post("/v3/kv/put", "{'key':'%s','value':'%s'}".formatted(key, MEBIBYTE));
        }
        String all = "{'key':'YQ==','range_end':'Yg=='}";

        try (var watch =
                client("CN=slow", protocol).stream(
                        "/v3/watch",
                        "{'create_request':{'key':'YQ==','range_end':'Yg==','start_revision':1,'fragment':true}}")) {
            try (var _ = client("CN=slow", protocol).open("/v3/kv/range", all).body()) {
                assertEquals("429", client.post("/v3/kv/range", all).substring(0, 3));
            }
            await().atMost(LIMIT)
                    .until(() ->
                            client.post("/v3/kv/range", all).endsWith("'count':'" + keys + "'}"));

            assertTrue(calls("Watch").sent() < keys, "the watch did not wait for its client");
            assertEquals(
                    keys,
                    watch.lines().filter(line -> line.contains("\"events\"")).limit(keys).count());
        }
    }

    @Test
    void aPipelinedRequestIsNotApplied() throws Exception {
        String put = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"%s\"}";
        var tls = GatewayClient.sslContext(authority.issue("client"));
        String response;
        try (Socket socket =
                tls.getSocketFactory().createSocket("127.0.0.1", server.address().getPort())) {
            socket.getOutputStream()
                    .write(
                            (put.formatted("YQ==") + put.formatted("Yg=="))
                                    .getBytes(StandardCharsets.US_ASCII));
            response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }

        assertTrue(
                response.startsWith("HTTP/1.1 200") && response.contains("connection: close"),
                response);
        assertEquals(1, calls("Put").started());
    }

    private GatewayClient client(String subject, HttpClient.Version protocol) throws IOException {
        StoreTls tls = authority.issue("client-" + clients.size(), new X500Principal(subject));
        clients.add(new GatewayClient(server.address().getPort(), tls, protocol));
        return clients.getLast();
    }

    private CallMetrics.MethodCalls calls(String method) {
        return server.metrics().methods().stream()
                .filter(calls -> calls.method().equals(method))
                .findFirst()
                .orElseThrow();
    }

    private static String error(int code, String message) {
        return "{'error':'%s','code':%d,'message':'%1$s'}".formatted(message, code);
    }
}
