package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class TakenFieldsTest {
    private static final ObjectRef WEBHOOKS =
            new ObjectRef(
                    "admissionregistration.k8s.io", "ValidatingWebhookConfiguration", "", "a");
    private static final String BOTH =
            """
            {"f:webhooks": {"k:{\\"name\\":\\"w\\"}":
              {"f:failurePolicy": {}, "f:clientConfig": {"f:caBundle": {}}}}}\
            """;

    @Test
    void fieldsThatAControllerHasTakenAreLeftOut() {
        assertEquals(
                json("{\"name\": \"w\", \"clientConfig\": {}}"),
                applied(webhook("Ignore", "manifest"), webhook("Fail", "controller"), "{}"));
    }

    @Test
    void changedManifestWinsOverAProgramThatOnlySharesItsFields() {
        assertEquals(
                webhook("Ignore", "renewed"),
                applied(webhook("Ignore", "renewed"), webhook("Fail", "expired"), BOTH));
    }

    @Test
    void webhookThatAnotherProgramHasOpenedIsClosed() {
        assertEquals(
                webhook("Fail", "same"),
                applied(webhook("Fail", "same"), webhook("Ignore", "same"), "{}"));
    }

    /** The webhook in the first apply of a manifest, if another manager owns both its fields. */
    private static JsonNode applied(JsonNode wanted, JsonNode actual, String ownFields) {
        var ownership = new Ownership("a");
        JsonNode live =
                json(
                        """
                        {"metadata": {"managedFields": [{"manager": "%s", "fieldsV1": %s},
                          {"manager": "other", "fieldsV1": %s}]}, "webhooks": [%s]}\
                        """
                                .formatted(ownership.fieldManager(), ownFields, BOTH, actual));
        var body = (ObjectNode) json("{\"webhooks\": [" + wanted + "]}");
        var _ = TakenFields.leave(ownership, WEBHOOKS, live, body, TakenFields.NONE);
        return body.at("/webhooks/0");
    }

    private static JsonNode webhook(String policy, String ca) {
        return json(
                """
                {"name": "w", "failurePolicy": "%s", "clientConfig": {"caBundle": "%s"}}\
                """
                        .formatted(policy, ca));
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
