package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** Lease writes while a mutating and a validating webhook match everything. */
final class LeaderLeaseAdmissionTest {
    private static final String CONTROLLERS = "kube-controller-manager";

    private final WebhookDouble webhook = new WebhookDouble(LeaderLeaseAdmissionTest::allow);
    private final TestRegistry registry = TestRegistry.open();

    private static ObjectNode allow(ObjectNode review) {
        var uid = review.remove("request").get("uid");
        review.putObject("response").put("allowed", true).set("uid", uid);
        return review;
    }

    @BeforeEach
    void registerWebhooks() throws InterruptedException {
        for (String type : List.of("mutating", "validating")) {
            var created =
                    registry.call(
                            "POST",
                            "/apis/admissionregistration.k8s.io/v1/%swebhookconfigurations"
                                    .formatted(type),
                            """
                            {"metadata": {"name": "all"}, "webhooks": [{"name": "w.example.com",
                              "clientConfig": %s, "sideEffects": "None", "timeoutSeconds": 30,
                              "admissionReviewVersions": ["v1"],
                              "rules": [{"apiGroups": ["*"], "apiVersions": ["*"],
                                         "operations": ["*"], "resources": ["*"]}]}]}
                            """
                                    .formatted(webhook.byUrl("/")));
            assertEquals(201, created.status(), created.body());
        }
        registry.catchUp();
    }

    @AfterEach
    void close() {
        registry.close();
        webhook.close();
    }

    /** Writes a Lease and returns the number of webhook calls that this caused. */
    private int calls(String user, String method, String namespace, String name)
            throws InterruptedException {
        int before = webhook.reviews.size();
        String path = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
        String lease =
                "{\"metadata\": {\"name\": \"%s\"}, \"spec\": {\"holderIdentity\": \"%s\"}}"
                        .formatted(name, user + method);
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        var request =
                TestRegistry.request(
                        method,
                        method.equals("POST") ? path : path + "/" + name,
                        HttpHeaders.of("Content-Type", type),
                        method.equals("DELETE") ? "" : lease);
        var reply = registry.handler().handle(request, User.of(user, User.MASTERS));
        assertEquals(method.equals("POST") ? 201 : 200, reply.status());
        return webhook.reviews.size() - before;
    }

    @Test
    void leadersAcquireAndRenewTheirLeasesWithoutWebhooks() throws InterruptedException {
        for (String method : List.of("POST", "PATCH")) {
            assertEquals(
                    0, calls(User.CONTROLLER_MANAGER_NAME, method, "kube-system", CONTROLLERS));
            assertEquals(0, calls(User.SCHEDULER_NAME, method, "kube-system", "kube-scheduler"));
        }
    }

    @Test
    void anotherUserNameNamespaceOrOperationIsReviewed() throws InterruptedException {
        assertEquals(2, calls("admin", "POST", "kube-system", CONTROLLERS));
        assertEquals(2, calls(User.SCHEDULER_NAME, "PATCH", "kube-system", CONTROLLERS));
        assertEquals(2, calls(User.CONTROLLER_MANAGER_NAME, "POST", "kube-system", "other"));
        assertEquals(2, calls(User.CONTROLLER_MANAGER_NAME, "POST", "default", CONTROLLERS));
        assertEquals(2, calls(User.CONTROLLER_MANAGER_NAME, "DELETE", "kube-system", CONTROLLERS));
    }
}
