package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.kubeconfig.Credentials;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RemoteCluster;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.ServerStatus.State;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.upgrade.Build;
import io.trireme.operations.upgrade.PackageFormat;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.UpgradeClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Three servers in this process, and what they report while one after the other stops. */
final class ClusterStatusIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String CLUSTER = "/trireme/v1/cluster";
    private static final String EVENTS = "/trireme/v1/events";

    @TempDir private Path directory;
    private TestCluster cluster;
    private final Map<String, HttpTransport> clients = new TreeMap<>();

    /** The lines of a watch so far, and its end. */
    private record Watch(List<JsonNode> lines, FutureTask<Void> end) {
        JsonNode awaitLine(Predicate<JsonNode> test) {
            await().atMost(LIMIT)
                    .untilAsserted(
                            () -> assertTrue(lines.stream().anyMatch(test), lines::toString));
            return lines.stream().filter(test).findFirst().orElseThrow();
        }
    }

    @AfterEach
    void stop() {
        clients.values().forEach(HttpTransport::close);
        cluster.close();
    }

    @Test
    void everyServerReportsTheClusterWithAndWithoutAQuorum() throws Exception {
        cluster = TestCluster.of(directory, 3);
        for (String name : cluster.names()) {
            start(name);
        }
        var names = new ArrayList<>(cluster.names());
        names.forEach(this::awaitHealthy);
        JsonNode store =
                await().atMost(LIMIT)
                        .until(
                                () -> get(names.getFirst(), "/trireme/v1/leaders").path("store"),
                                one -> one.path("leader").isString());
        String leader = store.path("leader").asString();
        long term = store.path("term").asLong();
        names.remove(leader);
        String survivor = names.getFirst();
        String operator = token(survivor, "operator");
        String other = token(survivor, "other");
        post(
                survivor,
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                """
                {"metadata":{"name":"ops"},"roleRef":{"kind":"ClusterRole","name":"trireme:operator",
                "apiGroup":"rbac.authorization.k8s.io"},
                "subjects":[{"kind":"ServiceAccount","name":"operator","namespace":"default"}]}
                """);
        rejectsBadRequests(survivor);
        forwardsAnUpload(survivor, leader);
        await().atMost(LIMIT)
                .until(
                        () -> statesThrough(survivor, operator),
                        List.of(State.UP, State.UP, State.UP)::equals);
        Watch documents = watch(survivor, CLUSTER);
        Watch events = watch(survivor, EVENTS);
        documents.awaitLine(line -> line.at("/writes/p99Millis").asDouble(0) > 0);

        stopEndingItsWatches(leader);
        documents.awaitLine(line ->
                !line.at("/leaders/0/server").asString(leader).equals(leader)
                        && !line.at("/leaders/0/server").isNull()
                        && server(line, leader).path("role").asString().equals("unknown"));
        // On a busy machine an election may come before the transfer, so its cause is open.
        JsonNode election =
                events.awaitLine(
                        event -> is(event, "election") && event.path("term").asLong() > term);
        assertEquals(0, get(survivor, CLUSTER).at("/quorum/failuresTolerated").asInt());

        cluster.close(names.getLast());
        events.awaitLine(event -> is(event, "quorum-lost"));
        agesKeepGrowing(survivor, leader);
        assertEquals("unavailable", get(survivor, CLUSTER).at("/verdict/health").asString());
        authorizes(survivor, operator, other);
        assertEquals(2, Collections.frequency(statesThrough(survivor, operator), State.DOWN));

        start(leader);
        events.awaitLine(event -> is(event, "quorum-restored"));
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertTrue(
                                get(leader, EVENTS)
                                        .path("events")
                                        .valueStream()
                                        .anyMatch(event ->
                                                event.path("message")
                                                        .equals(election.path("message"))),
                                "a restarted server has its peer's history"));
    }

    private void awaitHealthy(String name) {
        // The first handshake with a starting server can exceed the connect timeout.
        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    JsonNode document = get(name, CLUSTER);
                    assertEquals(4, document.at("/level/reached").asInt(), document::toString);
                    assertEquals(1, document.at("/quorum/failuresTolerated").asInt());
                    assertEquals(3, document.path("leaders").size());
                    assertEquals(
                            "healthy",
                            document.at("/verdict/health").asString(),
                            document::toString);
                    assertEquals("any", document.at("/stop/answer").asString());
                    for (JsonNode server : document.path("servers")) {
                        assertTrue(server.path("safeToStop").asBoolean(), server::toString);
                        assertTrue(server.path("certificatesExpire").isString(), server::toString);
                    }
                    for (JsonNode member : get(name, "/trireme/v1/members").path("members")) {
                        assertTrue(
                                member.path("index").asLong(0) > 0 && member.path("lag").isNumber(),
                                member::toString);
                    }
                });
    }

    /** The servers' states for a user who calls only one of them. */
    private List<State> statesThrough(String name, String token) throws Exception {
        var user =
                new Credentials.Snapshot(
                        TlsContexts.trusting(Files.readAllBytes(cluster.ca())),
                        Map.of("authorization", "Bearer " + token));
        var remote =
                new RemoteCluster(
                        new Endpoint(List.of(address(name)), () -> user, Optional.empty()), LIMIT);
        var found =
                await().atMost(LIMIT)
                        .ignoreExceptions()
                        .until(remote::servers, all -> all.size() == 3);
        found.forEach(
                server -> assertEquals(address(name), server.endpoint().servers().getFirst()));
        try (var reader = StatusReader.of(remote, LIMIT)) {
            return reader.read().servers().stream().map(ServerStatus::state).toList();
        }
    }

    private void forwardsAnUpload(String through, String to) throws Exception {
        Path file = Files.write(directory.resolve("package"), new byte[3 << 20]);
        var info =
                new PackageInfo(
                        PackageFormat.TARBALL,
                        PackageInfo.sha256(file),
                        Files.size(file),
                        Build.own(""));
        var config = cluster.configuration(through);
        var remote = new RemoteCluster(Endpoint.asAdmin(config.ownApi(), config.pkiDir()), LIMIT);
        try (var client = new AdminClient(remote, remote, LIMIT)) {
            var receiver = new UpgradeClient(client.on(to));
            assertTrue(
                    get(to, "/trireme/v1/upgrade/machine").has("severalPackages"),
                    "the command of 0.4.0 requires it");
            receiver.upload(file, info, List.of());
            assertEquals(1, receiver.download(info.sha256(), info.bytes() - 1).length);
            assertThrows(
                    ClientErrorException.class,
                    () -> new UpgradeClient(client.on(through)).download(info.sha256(), 0));
        }
    }

    private void rejectsBadRequests(String name) throws InterruptedException {
        var client = clients.get(name);
        assertEquals(400, client.call(ApiCall.get(EVENTS + "?watch=true&after=x")).status());
        assertEquals(410, client.call(ApiCall.get(EVENTS + "?watch=true&after=9999")).status());
        assertEquals(
                405,
                client.call(new ApiCall("POST", CLUSTER, new TreeMap<>(), new byte[0])).status());
    }

    private void stopEndingItsWatches(String name) throws Exception {
        var watches = List.of(watch(name, CLUSTER), watch(name, EVENTS));
        watches.forEach(watch -> watch.awaitLine(_ -> true));
        cluster.close(name);
        for (Watch watch : watches) {
            // A stream that the server cut off instead would fail.
            watch.end().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** The age passes the election timeout, after which Ratis' own timers start again. */
    private void agesKeepGrowing(String survivor, String dead) throws InterruptedException {
        await().atMost(LIMIT)
                .until(
                        () -> get(survivor, "/trireme/v1/leaders"),
                        leaders -> leaders.path("ageSeconds").asDouble() > 4);
        assertTrue(
                get(survivor, "/trireme/v1/status").at("/raft/lastContactMillis").asLong() > 4_000);
        JsonNode members = get(survivor, "/trireme/v1/members");
        assertFalse(members.path("quorum").asBoolean());
        assertEquals(
                2,
                members.path("members")
                        .valueStream()
                        .filter(one -> one.path("role").asString().equals("unknown"))
                        .count(),
                members::toString);
        JsonNode server = server(get(survivor, CLUSTER), dead);
        assertTrue(
                server.path("ageSeconds").asDouble() > 4 && server.path("index").asLong() > 0,
                server::toString);
        assertEquals("connection refused", server.path("reason").asString());
    }

    private void authorizes(String name, String operator, String other)
            throws IOException, InterruptedException {
        try (var client =
                new HttpTransport(
                        HttpTransportConfig.of(
                                List.of(address(name)),
                                TlsContexts.trusting(Files.readAllBytes(cluster.ca()))))) {
            for (String path :
                    List.of(CLUSTER, EVENTS, CLUSTER + "?watch=true", EVENTS + "?watch=true")) {
                for (var expected : Map.of(operator, 200, other, 403, "wrong", 401).entrySet()) {
                    var headers =
                            new TreeMap<>(Map.of("authorization", "Bearer " + expected.getKey()));
                    try (var stream =
                            client.stream(new ApiCall("GET", path, headers, new byte[0]))) {
                        assertEquals(expected.getValue(), stream.status(), path);
                    }
                }
            }
        }
    }

    private void start(String name) throws IOException {
        cluster.open(name, "--backup-dir=" + directory.resolve("backups"));
        var admin = cluster.files().admin();
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        clients.computeIfAbsent(
                name, _ -> new HttpTransport(HttpTransportConfig.of(List.of(address(name)), tls)));
    }

    private URI address(String name) {
        return URI.create("https://" + cluster.configuration(name).ownApi());
    }

    private Watch watch(String name, String path) throws InterruptedException {
        ApiStream stream = clients.get(name).stream(ApiCall.get(path + "?watch=true"));
        assertEquals(200, stream.status());
        var lines = new CopyOnWriteArrayList<JsonNode>();
        var reader =
                new FutureTask<Void>(() -> {
                    try (stream) {
                        for (var line = stream.nextLine();
                                line.isPresent();
                                line = stream.nextLine()) {
                            line.filter(bytes -> bytes.length > 0)
                                    .map(Json::parse)
                                    .ifPresent(lines::add);
                        }
                        return null;
                    }
                });
        Thread.ofVirtual().name("watch-reader").start(reader);
        return new Watch(lines, reader);
    }

    private String token(String name, String account) throws InterruptedException {
        String accounts = "/api/v1/namespaces/default/serviceaccounts";
        post(name, accounts, "{\"metadata\":{\"name\":\"" + account + "\"}}");
        return post(name, accounts + "/" + account + "/token", "{\"spec\":{}}")
                .at("/status/token")
                .asString();
    }

    private JsonNode get(String name, String path) throws InterruptedException {
        return body(200, clients.get(name).call(ApiCall.get(path)));
    }

    private JsonNode post(String name, String path, String json) throws InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", "application/json"));
        return body(
                201,
                clients.get(name).call(new ApiCall("POST", path, headers, json.getBytes(UTF_8))));
    }

    private static JsonNode body(int status, ApiResponse response) {
        assertEquals(status, response.status(), () -> new String(response.body(), UTF_8));
        return Json.parse(response.body());
    }

    private static boolean is(JsonNode event, String type) {
        return event.path("type").asString().equals(type);
    }

    private static JsonNode server(JsonNode document, String name) {
        return document.path("servers")
                .valueStream()
                .filter(one -> one.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
