package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.User;
import io.trireme.apiserver.chain.RequestLimits;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Flow control in a whole server with 30 seats, 13 of them for service accounts. */
final class PriorityAndFairnessIT {
    private static final String FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1/";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String WEBHOOKS =
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
    private static final String GENERATED = "{\"metadata\": {\"generateName\": \"x-\"}}";
    private static final User ADMIN = User.of("admin", User.MASTERS);

    private static LiveServer live;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        live = new LiveServer(directory, new RequestLimits(10, 10, 10, 10, Duration.ofMinutes(10)));
        live.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                """
                {"metadata": {"name": "everybody"},
                 "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
                 "subjects": [{"kind": "Group", "name": "system:authenticated"}]}\
                """);
        await().until(() -> call(account("quiet"), "GET", MAPS, "").status() == 200);
    }

    @AfterAll
    static void stop() {
        live.close();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(25));
    }

    private static User account(String namespace) {
        return User.of(
                "system:serviceaccount:" + namespace + ":default",
                "system:serviceaccounts",
                User.AUTHENTICATED);
    }

    private static ApiReply call(User user, String method, String path, String body)
            throws InterruptedException {
        var headers = HttpHeaders.of("Content-Type", "application/json");
        return live.server
                .handler()
                .handle(TestRegistry.request(method, path, headers, body), user);
    }

    private static byte[] get(String path) throws InterruptedException {
        return ((ApiReply.Full) call(ADMIN, "GET", path, "")).body();
    }

    private static JsonNode object(String path) throws InterruptedException {
        return Json.parse(get(FLOW + path));
    }

    private static double metric(String name, String labels) throws InterruptedException {
        return series("apiserver_flowcontrol_" + name + "{" + labels + "} ");
    }

    private static double series(String prefix) throws InterruptedException {
        return new String(get("/metrics"), UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private static String dangling() throws InterruptedException {
        return object("flowschemas/carol").at("/status/conditions/0/status").asString("");
    }

    @Test
    void storedSchemaDanglesUntilItsLevelExistsAndThenClassifies() throws Exception {
        live.create(
                FLOW + "flowschemas",
                """
                {"metadata": {"name": "carol"}, "spec": {
                  "priorityLevelConfiguration": {"name": "own"},
                  "rules": [{"subjects": [{"kind": "User", "user": {"name": "carol"}}],
                    "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}]}]}}\
                """);
        await().until(() -> dangling().equals("True"));
        live.create(
                FLOW + "prioritylevelconfigurations",
                """
                {"metadata": {"name": "own"}, "spec": {"type": "Limited", "limited": {
                  "nominalConcurrencyShares": 1, "limitResponse": {"type": "Reject"}}}}\
                """);
        await().until(() -> dangling().equals("False"));

        var carol = User.of("carol", User.AUTHENTICATED);
        String schema = object("flowschemas/carol").at("/metadata/uid").asString();
        String level = object("prioritylevelconfigurations/own").at("/metadata/uid").asString();
        await().untilAsserted(() -> {
            var headers = call(carol, "GET", "/version", "").headers();
            assertEquals(schema, headers.first("X-Kubernetes-PF-FlowSchema-UID").orElse(""));
            assertEquals(level, headers.first("X-Kubernetes-PF-PriorityLevel-UID").orElse(""));
        });
        assertEquals(1, metric("nominal_limit_seats", "priority_level=\"own\""));
    }

    @Test
    void tenantWhoseWritesHangInAWebhookDoesNotHoldUpOthers() throws Exception {
        var release = new CompletableFuture<Boolean>();
        var writes = new ArrayList<Future<ApiReply>>();
        try (var webhook = new WebhookDouble(review -> allow(review, release));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                register(webhook);
                for (int i = 0; i < 340; i++) {
                    writes.add(
                            threads.submit(() -> call(account("noisy"), "POST", MAPS, GENERATED)));
                }
                await().until(() -> writes.stream().anyMatch(Future::isDone));
                await().until(() ->
                        metric("current_limit_seats", "priority_level=\"workload-low\"") > 13);

                var controllers = User.of(User.CONTROLLER_MANAGER_NAME, User.AUTHENTICATED);
                var node = User.of("system:node:a", User.NODES, User.AUTHENTICATED);
                for (var user : new User[] {account("quiet"), controllers}) {
                    assertEquals(201, call(user, "POST", LEASES, GENERATED).status());
                }
                String nodeLeases = LEASES.replace("default", "kube-node-lease");
                assertEquals(
                        201,
                        call(node, "POST", nodeLeases, "{\"metadata\": {\"name\": \"a\"}}")
                                .status());
                assertTrue(
                        writes.stream()
                                .filter(Future::isDone)
                                .allMatch(write -> write.resultNow().status() == 429),
                        "the others were served before any write of the flood had ended");
            } finally {
                call(ADMIN, "DELETE", WEBHOOKS + "/slow", "");
                release.complete(true);
            }
        }
        String flow = "flow_schema=\"service-accounts\",priority_level=\"workload-low\"";
        assertEquals(
                (double) writes.stream().filter(write -> write.resultNow().status() == 429).count(),
                metric("rejected_requests_total", flow + ",reason=\"queue-full\""));
        assertEquals(
                metric("rejected_requests_total", flow + ",reason=\"queue-full\""),
                series(
                        "apiserver_request_terminations_total{verb=\"POST\",group=\"\",version=\"v1\",resource=\"configmaps\",subresource=\"\",scope=\"namespace\",component=\"apiserver\",code=\"429\"} "));
        assertEquals(0, metric("current_executing_seats", flow));
        assertEquals(0, metric("current_inqueue_requests", flow));
    }

    /** Holds every write but a dry run until the release. */
    private static ObjectNode allow(ObjectNode review, CompletableFuture<Boolean> release) {
        var request = review.remove("request");
        boolean allowed = request.path("dryRun").asBoolean(false) || release.join();
        review.putObject("response").put("allowed", allowed).set("uid", request.get("uid"));
        return review;
    }

    private static void register(WebhookDouble webhook) throws InterruptedException {
        live.create(
                WEBHOOKS,
                """
                {"metadata": {"name": "slow"}, "webhooks": [{"name": "slow.example.com",
                  "clientConfig": %s, "sideEffects": "None", "timeoutSeconds": 30,
                  "admissionReviewVersions": ["v1"],
                  "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"],
                             "resources": ["configmaps"]}]}]}
                """
                        .formatted(webhook.byUrl("/")));
        await().until(() -> {
            call(ADMIN, "POST", MAPS + "?dryRun=All", GENERATED);
            return !webhook.reviews.isEmpty();
        });
    }
}
