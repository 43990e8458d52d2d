package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.metrics.PrometheusText;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;

/** Admission webhooks that answer, over real TLS on loopback. */
final class AdmissionWebhooksTest {
    private static final String MUTATING = "Mutating";
    private static final String VALIDATING = "Validating";
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String PODS = "/api/v1/namespaces/default/pods";

    /** What it puts into each response. */
    private volatile String response = "{\"allowed\": true}";

    private volatile Duration delay = Duration.ZERO;
    private volatile CountDownLatch release = new CountDownLatch(0);

    private final WebhookDouble webhook = new WebhookDouble(this::answer);
    private final TestRegistry registry = TestRegistry.open();

    private ObjectNode answer(ObjectNode review) {
        Uninterruptibles.sleepUninterruptibly(delay);
        Uninterruptibles.awaitUninterruptibly(release);
        var request = (ObjectNode) review.remove("request");
        var made = (ObjectNode) Json.parse(response.getBytes(UTF_8));
        made.set("uid", request.get("uid"));
        review.set("response", made);
        return review;
    }

    @AfterEach
    void close() {
        registry.close();
        webhook.close();
    }

    private void register(String sort, String resource, String more) throws InterruptedException {
        var created =
                registry.call(
                        "POST",
                        "/apis/admissionregistration.k8s.io/v1/%swebhookconfigurations"
                                .formatted(sort.toLowerCase(Locale.ROOT)),
                        """
                        {"metadata": {"name": "w"}, "webhooks": [{"name": "w.example.com",
                          "clientConfig": %s, "sideEffects": "None",
                          "admissionReviewVersions": ["v1"],
                          "rules": [{"apiGroups": ["*"], "apiVersions": ["v1"], "operations": ["*"],
                                     "resources": ["%s"]}] %s}]}
                        """
                                .formatted(webhook.byUrl("/"), resource, more));
        assertEquals(201, created.status(), created.body());
        registry.catchUp();
    }

    private void patchWith(String operations) {
        response =
                "{\"allowed\": true, \"patchType\": \"JSONPatch\", \"patch\": \"%s\"}"
                        .formatted(Base64.getEncoder().encodeToString(operations.getBytes(UTF_8)));
    }

    private TestRegistry.Answer create(String name) throws InterruptedException {
        return registry.call("POST", MAPS, "{\"metadata\": {\"name\": \"%s\"}}".formatted(name));
    }

    @Test
    void containerThatAWebhookAddsGetsWhatEveryContainerHas() throws Exception {
        registry.call(
                "POST",
                "/api/v1/namespaces/default/serviceaccounts",
                "{\"metadata\": {\"name\": \"default\"}}");
        register(MUTATING, "pods", "");
        patchWith(
                """
                [{"op": "add", "path": "/spec/containers/-",
                  "value": {"name": "sidecar", "image": "proxy", "unknown": 1}}]\
                """);
        var pod =
                registry.call(
                        "POST",
                        PODS,
                        """
                        {"metadata": {"name": "p"},
                         "spec": {"containers": [{"name": "c", "image": "i"}]}}\
                        """);
        assertEquals(201, pod.status(), pod.body());
        var sidecar = pod.json().at("/spec/containers/1");
        assertEquals("Always", sidecar.path("imagePullPolicy").asString());
        assertFalse(sidecar.has("unknown"));
        assertEquals(
                "/var/run/secrets/kubernetes.io/serviceaccount",
                sidecar.at("/volumeMounts/0/mountPath").asString());
        assertFalse(
                pod.json().at("/metadata/managedFields").toString().contains("sidecar"),
                "nobody owns what the client did not send");
    }

    @Test
    void whatAWriteMayNotTouchIsPutBackAfterAWebhook() throws Exception {
        create("a");
        String created = "/metadata/creationTimestamp";
        String before = registry.get(MAPS + "/a").text(created);
        register(MUTATING, "configmaps", "");
        patchWith(
                """
                [{"op": "replace", "path": "/metadata/creationTimestamp",
                  "value": "2001-01-01T00:00:00Z"},
                 {"op": "add", "path": "/data", "value": {"by": "webhook"}}]\
                """);
        var changed =
                registry.patch(
                        "merge", MAPS + "/a", "{\"metadata\": {\"labels\": {\"x\": \"y\"}}}");
        assertEquals(200, changed.status(), changed.body());
        assertEquals("webhook", changed.text("/data/by"));
        assertEquals(before, registry.get(MAPS + "/a").text(created));
    }

    @Test
    void refusalIsTheWebhooksOwn() throws Exception {
        register(VALIDATING, "configmaps", "");
        response =
                """
                {"allowed": false, "warnings": ["think again"],
                 "status": {"code": 409, "reason": "Conflict", "message": "not on Sundays"}}\
                """;
        var refused = create("a");
        assertEquals(409, refused.status());
        assertEquals("Conflict", refused.text("/reason"));
        assertEquals(
                "admission webhook \"w.example.com\" denied the request: not on Sundays",
                refused.text("/message"));
        response = "{\"allowed\": false}";
        assertEquals(
                "admission webhook \"w.example.com\" denied the request without explanation",
                create("a").text("/message"));
        assertEquals(404, registry.get(MAPS + "/a").status());
    }

    @Test
    void webhookSeesANodeBeforeAndAfterAPatch() throws Exception {
        var node =
                registry.call(
                        "POST",
                        "/api/v1/nodes",
                        """
                        {"metadata": {"name": "n", "labels": {"a": "b"}},
                         "spec": {"taints": [{"key": "k", "effect": "NoSchedule"}]}}
                        """);
        register(VALIDATING, "nodes", "");

        var changed =
                registry.patch(
                        "merge",
                        "/api/v1/nodes/n",
                        "{\"metadata\": {\"labels\": null}, \"spec\": {\"taints\": null}}");

        assertEquals(200, changed.status(), changed::body);
        var request = webhook.reviews.getFirst().path("request");
        assertEquals(node.json(), request.path("oldObject"));
        assertTrue(request.at("/object/spec/taints").isMissingNode(), request::toString);
    }

    @Test
    void webhookSeesWhoDeletesWhat() throws Exception {
        create("a");
        register(VALIDATING, "configmaps", "");
        assertEquals(200, registry.call("DELETE", MAPS + "/a", "").status());
        var request = webhook.reviews.getFirst().path("request");
        assertEquals("DELETE", request.path("operation").asString());
        assertTrue(request.path("object").isNull());
        assertEquals("a", request.at("/oldObject/metadata/name").asString());
        assertEquals("admin", request.at("/userInfo/username").asString());
        assertEquals("DeleteOptions", request.at("/options/kind").asString());
    }

    @Test
    void webhookThatOnlyJudgesMayNotPatch() throws Exception {
        register(VALIDATING, "configmaps", "");
        patchWith("[]");
        var failed = create("a");
        assertEquals(500, failed.status());
        assertEquals(
                "Internal error occurred: failed calling webhook \"w.example.com\": received invalid"
                        + " webhook response: validating webhook may not return response.patch",
                failed.text("/message"));
    }

    @ParameterizedTest
    @CsvSource({"Mutating, Fail, closed", "Validating, Fail, closed", "Validating, Ignore, open"})
    void failedCallIsLoggedWithItsConfiguration(String sort, String policy, String failing)
            throws Exception {
        register(sort, "configmaps", ", \"failurePolicy\": \"%s\"".formatted(policy));
        response = "{\"allowed\": true, \"patchType\": \"JSONPatch\"}";

        try (var log = new CapturedLog()) {
            assertEquals(failing.equals("open") ? 201 : 500, create("a").status());

            log.requireLine(
                    "webhook call failed; failing %s [webhook=\"w.example.com\", configuration=\"w\", reason="
                            .formatted(failing));
        }
    }

    @Test
    void patchThatCannotBeAppliedIsLogged() throws Exception {
        register(MUTATING, "configmaps", "");
        patchWith("[{\"op\": \"remove\", \"path\": \"/missing\"}]");

        try (var log = new CapturedLog()) {
            assertEquals(500, create("a").status());

            log.requireLine(
                    "webhook call failed; failing closed [webhook=\"w.example.com\", configuration=\"w\", reason=\"its patch cannot be applied\"]");
        }
    }

    @Test
    void conditionsSpareTheCall() throws Exception {
        register(
                VALIDATING,
                "configmaps",
                """
                , "matchConditions": [{"name": "others",
                   "expression": "request.userInfo.username != 'admin'"}]\
                """);
        assertEquals(201, create("a").status());
        assertEquals(0, webhook.reviews.size());
    }

    @Test
    void evictionIsShownAsItWasSent() throws Exception {
        register(VALIDATING, "pods/eviction", "");
        response = "{\"allowed\": false}";
        var refused =
                registry.call(
                        "POST",
                        PODS + "/p/eviction",
                        "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\","
                                + " \"metadata\": {\"name\": \"p\"}}");
        assertEquals(400, refused.status(), refused.body());
        var request = webhook.reviews.getFirst().path("request");
        assertEquals("Eviction", request.at("/kind/kind").asString());
        assertEquals("eviction", request.path("subResource").asString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Mutating", "Validating"})
    void timeInAWebhookIsNotPartOfTheSli(String sort) throws InterruptedException {
        register(sort, "configmaps", "");
        delay = Duration.ofMillis(200);

        assertEquals(
                201, registry.call("POST", MAPS, "{\"metadata\": {\"name\": \"a\"}}").status());

        double excluded =
                seconds("apiserver_request_duration_seconds")
                        - seconds("apiserver_request_sli_duration_seconds");
        assertTrue(excluded >= 0.2, () -> excluded + " s");
    }

    private double seconds(String histogram) {
        return PrometheusText.of(registry.requestMetrics)
                .lines()
                .filter(line ->
                        line.startsWith(histogram + "_sum{") && line.contains("\"configmaps\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void timeoutOfTheRequestEndsTheWaitAndDoesNotFailOpen() throws Exception {
        register(MUTATING, "configmaps", ", \"failurePolicy\": \"Ignore\", \"timeoutSeconds\": 30");
        release = new CountDownLatch(1);
        String body = "{\"metadata\": {\"name\": \"late\"}}";

        // As in a server: only a virtual thread's read from a socket can be interrupted.
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var answer =
                    threads.submit(() -> registry.call("POST", MAPS + "?timeout=1s", body)).get();
            assertEquals(504, answer.status(), answer.body());
        } finally {
            release.countDown();
        }
        assertEquals(404, registry.get(MAPS + "/late").status());
    }

    @ParameterizedTest
    @ValueSource(strings = {MUTATING, VALIDATING})
    void webhookIsToldTheRequestsTimeLeftRoundedUp(String sort) throws Exception {
        register(sort, "configmaps", ", \"timeoutSeconds\": 30");
        String body = "{\"metadata\": {\"generateName\": \"a-\"}}";

        // A request ends within a second after its timeout. On a busy machine, less is left.
        Awaitility.await()
                .pollInSameThread()
                .untilAsserted(() -> {
                    var answer = registry.call("POST", MAPS + "?timeout=28s", body);
                    assertEquals(201, answer.status(), answer.body());
                    assertEquals("timeout=29s", webhook.queries.getLast());
                });
    }
}
