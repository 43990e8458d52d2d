package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

/** Behaviour that Kubernetes' conformance suite checks and no recording shows. */
final class ConformanceCasesTest {
    private static final String PODS = "/api/v1/namespaces/default/pods";

    private final TestRegistry registry = TestRegistry.open();

    @AfterEach
    void close() {
        registry.close();
    }

    private void create(String target, String body) throws InterruptedException {
        var created = registry.call("POST", target, body);
        assertEquals(201, created.status(), created::body);
    }

    @Test
    void webhookServicePathMayBeEmpty() throws Exception {
        create(
                "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                """
                {"metadata": {"name": "w"}, "webhooks": [{"name": "w.example.com",
                 "clientConfig": {"service": {"namespace": "default", "name": "s", "path": ""}},
                 "sideEffects": "None", "admissionReviewVersions": ["v1"]}]}\
                """);
    }

    @Test
    void reviewHasNoTable() throws Exception {
        String table = "application/json;as=Table;v=v1;g=meta.k8s.io";

        assertEquals(406, review(table));
        assertEquals(201, review(table + ",application/json"));
    }

    private int review(String accept) throws InterruptedException {
        return registry.call(
                        "POST",
                        "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                        HttpHeaders.of("Accept", accept),
                        "{\"spec\": {\"nonResourceAttributes\": {\"path\": \"/\", \"verb\": \"get\"}}}")
                .status();
    }

    @Test
    void updateOfAPodGetsItsDefaultsBackBeforeItsGenerationIsDecided() throws Exception {
        create(
                "/api/v1/namespaces/default/serviceaccounts",
                "{\"metadata\": {\"name\": \"default\"}}");
        create(
                PODS,
                """
                {"metadata": {"name": "p"}, "spec": {"containers": [{"name": "c", "image": "i"}]}}\
                """);

        var same =
                registry.patch(
                        "merge",
                        PODS + "/p",
                        """
                        {"spec": {"tolerations": null, "priority": null, "preemptionPolicy": null}}\
                        """);
        var more =
                registry.patch(
                        "merge",
                        PODS + "/p",
                        """
                        {"spec": {"tolerations": [{"key": "foo", "operator": "Exists"}]}}\
                        """);

        assertEquals("1", same.text("/metadata/generation"), same::body);
        assertEquals("2", more.text("/metadata/generation"), more::body);
        assertEquals(3, more.json().at("/spec/tolerations").size());
    }

    @Test
    void openApiV2HasOnlyTheTypeOfAKindThatPreservesUnknownFields() throws Exception {
        var published =
                published(
                        """
                        {"type": "object", "x-kubernetes-preserve-unknown-fields": true,
                         "properties": {"spec": {"type": "object"}}}\
                        """);

        assertEquals(
                json(
                        """
                        {"type": "object", "x-kubernetes-group-version-kind":
                          [{"group": "example.com", "version": "v1", "kind": "Thing"}]}\
                        """),
                published);
    }

    @Test
    void openApiV2LeavesOpenWhatItCannotExpress() throws Exception {
        var published =
                published(
                        """
                        {"type": "object", "properties": {"spec": {
                          "type": "object", "required": ["maybe", "free"], "properties": {
                            "maybe": {"type": "array", "nullable": true, "items": {"type": "string"}},
                            "free": {"type": "object", "x-kubernetes-preserve-unknown-fields": true,
                                     "properties": {"a": {"type": "string"}}}}}}}\
                        """);

        assertEquals(
                json(
                        """
                        {"type": "object", "required": ["free"], "properties": {
                          "maybe": {}, "free": {"x-kubernetes-preserve-unknown-fields": true}}}\
                        """),
                published.at("/properties/spec"));
    }

    private JsonNode published(String schema) throws InterruptedException {
        create(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                """
                {"metadata": {"name": "things.example.com"}, "spec": {"group": "example.com",
                 "scope": "Cluster", "names": {"plural": "things", "kind": "Thing"},
                 "versions": [{"name": "v1", "served": true, "storage": true,
                               "schema": {"openAPIV3Schema": %s}}]}}\
                """
                        .formatted(schema));
        registry.catchUp();
        return registry.get("/openapi/v2").json().at("/definitions/com.example.v1.Thing");
    }

    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(UTF_8));
    }
}
