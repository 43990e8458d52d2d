package io.trireme.apiserver.registry;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.upstream.ClientIdentity;
import io.trireme.serving.http.TestPki;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** An aggregated API server behind an APIService, over real TLS on loopback. */
final class AggregationTest {
    private static final String API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
    private static final String NAME = "v1.ext.example.com";
    private static final String THINGS = "/apis/ext.example.com/v1/things";
    private static final String AGGREGATED =
            "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

    private final AggregatedDouble remote = new AggregatedDouble();
    private final TestRegistry registry = TestRegistry.over(new InMemoryStore(), config());

    private RegistryConfig config() {
        var identity = remote.pki.client("CN=front-proxy-client");
        return RegistryConfig.defaults()
                .withFrontProxy(
                        Optional.of(
                                new ClientIdentity(
                                        List.of(identity.certificate()), identity.key())));
    }

    @AfterEach
    void close() {
        registry.close();
        remote.close();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    /** EndpointSlices may not name loopback, external names may. */
    private void register() throws InterruptedException {
        var service =
                registry.call(
                        "POST",
                        "/api/v1/namespaces/default/services",
                        """
                        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "webhook"},
                         "spec": {"type": "ExternalName", "externalName": "localhost"}}
                        """);
        assertEquals(201, service.status(), service.body());
        register("ext.example.com", remote.pki.caBundle());
    }

    private void register(String group, String caBundle) throws InterruptedException {
        var created =
                registry.call(
                        "POST",
                        API_SERVICES,
                        """
                        {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
                         "metadata": {"name": "v1.%1$s"},
                         "spec": {"group": "%1$s", "version": "v1",
                          "groupPriorityMinimum": 17705, "versionPriority": 10, "caBundle": "%2$s",
                          "service": {"namespace": "default", "name": "webhook", "port": %3$d}}}
                        """
                                .formatted(group, caBundle, remote.port()));
        assertEquals(201, created.status(), created.body());
    }

    private JsonNode condition() throws InterruptedException {
        return condition(NAME);
    }

    private JsonNode condition(String name) throws InterruptedException {
        return registry.get(API_SERVICES + "/" + name).json().at("/status/conditions/0");
    }

    /** Until it is known where requests are passed on, too: that may be a moment later. */
    private void awaitReason(String reason) {
        await(() ->
                condition().path("reason").asString("").equals(reason)
                        && registry.get(THINGS).status() == (reason.equals("Passed") ? 200 : 503));
        remote.asked.clear();
    }

    private JsonNode discovered() throws InterruptedException {
        var items =
                registry.call("GET", "/apis", HttpHeaders.of("Accept", AGGREGATED), "")
                        .json()
                        .path("items");
        for (var item : items) {
            if (item.at("/metadata/name").asString().equals("ext.example.com")) {
                return item.at("/versions/0");
            }
        }
        return items.path("none");
    }

    @Test
    void rootListsTheAggregatedPaths() throws Exception {
        register();
        awaitReason("Passed");

        var paths = registry.get("/").json().path("paths").valueStream().map(JsonNode::asString);

        assertEquals(
                List.of("/apis/ext.example.com", "/apis/ext.example.com/v1"),
                paths.filter(path -> path.contains("ext.example.com")).toList());
    }

    @Test
    void metricsNameTheUnavailableApis() throws Exception {
        register();
        awaitReason("Passed");

        String series = "aggregator_unavailable_apiservice{name=\"v1.%s.example.com\"} %d\n";
        assertTrue(PrometheusText.of(registry.api.metrics()).contains(series.formatted("ext", 0)));

        assertEquals(
                200,
                registry.call("DELETE", "/api/v1/namespaces/default/services/webhook", "")
                        .status());
        await(() -> PrometheusText.of(registry.api.metrics()).contains(series.formatted("ext", 1)));
        String losses =
                "aggregator_unavailable_apiservice_total{name=\"v1.ext.example.com\",reason=\"ServiceNotFound\"} 1\n";
        assertTrue(PrometheusText.of(registry.api.metrics()).contains(losses));
    }

    @Test
    void requestGoesOnInTheUsersName() throws Exception {
        register();
        awaitReason("Passed");
        String things = "/apis/ext.example.com/v1/namespaces/default/things";
        var answer =
                registry.call(
                        "POST",
                        things + "?dryRun=All&x=a%20b",
                        HttpHeaders.of("X-Remote-User", "somebody")
                                .and("X-Remote-Group", "system:masters")
                                .and("Content-Type", "application/json"),
                        "{\"kind\": \"Thing\"}");
        assertEquals(200, answer.status(), answer.body());
        assertEquals("Thing", answer.text("/kind"));
        var asked = remote.forwarded().getFirst();
        assertEquals("POST", asked.method());
        assertEquals(things + "?dryRun=All&x=a%20b", asked.target());
        assertEquals("{\"kind\": \"Thing\"}", asked.body());
        assertEquals("CN=front-proxy-client", asked.peer());
        assertEquals(List.of("admin"), asked.headers().get("X-Remote-User"));
        assertEquals(
                List.of("system:masters", "system:authenticated"),
                asked.headers().get("X-Remote-Group"));
        assertFalse(asked.headers().containsKey("Authorization"));
    }

    @Test
    void uidAndExtrasGoOnAsThisServerFoundThemOut() throws Exception {
        register();
        awaitReason("Passed");
        var answer =
                registry.call(
                        "GET",
                        THINGS,
                        HttpHeaders.of("Impersonate-User", "carol")
                                .and("Impersonate-Group", "system:masters")
                                .and("Impersonate-Uid", "carol-uid")
                                .and("Impersonate-Extra-Example.com%2fscopes", "read")
                                .and("Impersonate-Extra-Example.com%2fscopes", "write")
                                .and("X-Remote-Uid", "forged")
                                .and("X-Remote-Extra-Forged", "yes"),
                        "");
        assertEquals(200, answer.status(), answer.body());
        var headers = remote.forwarded().getFirst().headers();
        assertEquals(List.of("carol"), headers.get("X-Remote-User"));
        assertEquals(List.of("carol-uid"), headers.get("X-Remote-Uid"));
        assertEquals(List.of("read", "write"), headers.get("X-Remote-Extra-example.com%2Fscopes"));
        assertFalse(headers.containsKey("X-Remote-Extra-Forged"));
        assertFalse(headers.containsKey("Impersonate-User"));
    }

    private void createService(int port) throws InterruptedException {
        var service =
                registry.call(
                        "POST",
                        "/api/v1/namespaces/default/services",
                        """
                        {"metadata": {"name": "webhook"},
                         "spec": {"ports": [{"name": "https", "port": %d}]}}
                        """
                                .formatted(port));
        assertEquals(201, service.status(), service.body());
    }

    @Test
    void serviceWithoutThePortIsUnavailable() throws Exception {
        createService(1);
        register("ext.example.com", remote.pki.caBundle());
        awaitReason("ServicePortError");
        assertEquals("False", condition().path("status").asString());
        assertEquals(
                "service/webhook in \"default\" is not listening on port " + remote.port(),
                condition().path("message").asString());
    }

    @ParameterizedTest
    @CsvSource({"https, false", "other, true"})
    void serviceWithoutAReadyEndpointAtThePortIsUnavailable(String port, boolean ready)
            throws Exception {
        createService(remote.port());
        var slice =
                registry.call(
                        "POST",
                        "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
                        """
                        {"metadata": {"name": "a", "labels": {"kubernetes.io/service-name": "webhook"}},
                         "addressType": "IPv4", "ports": [{"name": "%s", "port": 443}],
                         "endpoints": [{"addresses": ["192.0.2.7"], "conditions": {"ready": %s}}]}
                        """
                                .formatted(port, ready));
        assertEquals(201, slice.status(), slice.body());
        register("ext.example.com", remote.pki.caBundle());
        awaitReason("MissingEndpoints");
        assertEquals(
                "endpointslices for service/webhook in \"default\" have no addresses with port name \"https\"",
                condition().path("message").asString());
    }

    @Test
    void whoMayNotIsRefusedHere() throws Exception {
        register();
        awaitReason("Passed");
        var answer =
                registry.call(
                        "GET",
                        "/apis/ext.example.com/v1/things",
                        HttpHeaders.of("Authorization", "Bearer bob"),
                        "");
        assertEquals(403, answer.status(), answer.body());
        assertEquals(List.of(), remote.forwarded());
    }

    @Test
    void discoveryShowsWhatTheServerServes() throws Exception {
        register();
        await(() -> discovered().path("freshness").asString("").equals("Current"));
        assertEquals("things", discovered().at("/resources/0/resource").asString());
        var names =
                registry.get("/apis")
                        .json()
                        .path("groups")
                        .valueStream()
                        .map(group -> group.path("name").asString())
                        .toList();
        int at = names.indexOf("ext.example.com");
        assertEquals("events.k8s.io", names.get(at - 1));
        assertEquals("authentication.k8s.io", names.get(at + 1));
        assertEquals("Thing", registry.get("/apis/ext.example.com/v1").text("/resources/0/kind"));
    }

    @Test
    void openApiIsTheServersOwnAndDoesNotHoldUpDiscovery() throws Exception {
        remote.openApiReady = new CompletableFuture<>();
        register();
        await(() -> discovered().path("freshness").asString("").equals("Current"));
        assertTrue(remote.asked.stream().noneMatch(one -> one.target().equals("/openapi/v2")));
        remote.openApiReady.complete(true);
        await(() -> registry.get("/openapi/v2").json().path("definitions").has("Thing"));
        String url = "/openapi/v3/apis/ext.example.com/v1?hash=AB";
        var index = registry.get("/openapi/v3").json().path("paths");
        assertEquals(
                url, index.path("apis/ext.example.com/v1").path("serverRelativeURL").asString());
        assertNotEquals(
                "/openapi/v3/version?hash=CD",
                index.path("version").path("serverRelativeURL").asString(),
                "the version is this server's");
        assertEquals(url, registry.get(url).text("/target"));
        var old = registry.get("/openapi/v2").json();
        assertEquals("object", old.at("/definitions/Thing/type").asString());
    }

    @Test
    void serverThatFailsIsUnavailableStaleAndBackWhenItIs() throws Exception {
        register();
        await(() -> discovered().path("freshness").asString("").equals("Current"));
        remote.discoveryStatus = 500;
        registry.patch(
                "merge", API_SERVICES + "/" + NAME, "{\"metadata\":{\"labels\":{\"a\":\"b\"}}}");
        awaitReason("FailedDiscoveryCheck");
        assertTrue(condition().path("message").asString().contains("bad status from https://"));
        var answer = registry.get(THINGS);
        assertEquals(503, answer.status());
        assertEquals("service unavailable\n", answer.body());
        await(() -> discovered().path("freshness").asString("").equals("Stale"));
        assertEquals("things", discovered().at("/resources/0/resource").asString());
        remote.discoveryStatus = 200;
        awaitReason("Passed");
        assertEquals(200, registry.get(THINGS).status());
    }

    @Test
    void oneWithoutUsableCertificatesKeepsNoOtherFromBeingChecked() throws Exception {
        register("bad.example.com", "Z2FyYmFnZQ==");
        register();
        awaitReason("Passed");
        var bad = condition("v1.bad.example.com");
        assertEquals("FailedDiscoveryCheck", bad.path("reason").asString());
        assertEquals(
                "APIService v1.bad.example.com is misconfigured: no certificate in PEM",
                bad.path("message").asString());
    }

    @Test
    void apiServiceThatIsDeletedLeavesNothing() throws Exception {
        register();
        await(() -> discovered().path("freshness").asString("").equals("Current"));
        registry.call("DELETE", API_SERVICES + "/" + NAME, "");
        await(() -> registry.get("/apis/ext.example.com").status() == 404);
        await(() -> registry.get(THINGS).status() == 404);
    }

    @Test
    void groupThatTheBackendWouldTrimIsForbidden() throws Exception {
        register();
        awaitReason("Passed");
        var headers =
                HttpHeaders.of("Impersonate-User", "carol")
                        .and("Impersonate-Group", "system:masters")
                        .and("Impersonate-Group", "dev ");

        var answer = registry.call("GET", THINGS, headers, "");

        assertEquals(403, answer.status());
        assertTrue(answer.body().contains("surrounding spaces"), answer.body());
        assertEquals(List.of(), remote.forwarded());
    }

    @Test
    void redirectOfTheBackendIsABadGateway() throws Exception {
        register();
        awaitReason("Passed");

        var answer = registry.get("/apis/ext.example.com/v1/things/moved");

        assertEquals(502, answer.status());
        assertEquals(
                "the backend attempted to redirect this request, which is not permitted",
                answer.body());
        assertEquals(Optional.empty(), answer.headers().first("Location"));
    }

    @Test
    void newApiIsListedAsStaleWhileAnotherServerIsSlow() throws Exception {
        remote.openApiReady = new CompletableFuture<>();
        try {
            register();
            await(() -> remote.asked.stream().anyMatch(one -> one.target().startsWith("/openapi")));

            register("new.example.com", new TestPki("CN=other-ca").caBundle());
            assertEquals(200, registry.get(API_SERVICES).status());

            var groups = registry.call("GET", "/apis", HttpHeaders.of("Accept", AGGREGATED), "");
            assertEquals(
                    List.of("Stale"),
                    groups.json()
                            .path("items")
                            .valueStream()
                            .filter(one ->
                                    one.at("/metadata/name").asString().equals("new.example.com"))
                            .map(one -> one.at("/versions/0/freshness").asString())
                            .toList());
        } finally {
            remote.openApiReady.complete(true);
        }
    }
}
