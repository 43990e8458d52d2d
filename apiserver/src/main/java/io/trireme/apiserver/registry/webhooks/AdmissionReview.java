package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.codec.Json;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.upstream.WebhookException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * What is asked of a webhook, and what its answer is worth: {@code AdmissionReview} of
 * admission.k8s.io, v1 and v1beta1.
 *
 * @param reviewVersion {@code v1} or {@code v1beta1}
 * @param uid by which an answer shows that it is the answer to this
 */
record AdmissionReview(String reviewVersion, String uid) {
    private static final String KIND = "AdmissionReview";
    private static final String JSON_PATCH = "JSONPatch";

    /**
     * @param status of a refusal; missing if the webhook does not explain itself
     * @param patch in Base64; empty if there is none
     */
    record Answer(
            boolean allowed,
            JsonNode status,
            String patch,
            String patchType,
            List<String> warnings,
            JsonNode auditAnnotations) {
        /** The operations of the patch. They are read only after a denial has been ruled out. */
        JsonNode operations() throws WebhookException {
            if (patch.isEmpty()) {
                return JsonNodeFactory.instance.arrayNode();
            }
            JsonNode operations;
            try {
                operations = Json.parseWrapped(Base64.getDecoder().decode(patch));
            } catch (IllegalArgumentException | ApiStatusException e) {
                throw undecodable(e.getMessage());
            }
            if (!operations.isNull()
                    && !(operations.isArray()
                            && operations.valueStream().allMatch(JsonNode::isObject))) {
                throw undecodable("expected a list of operations");
            }
            if (!operations.isEmpty() && !patchType.equals(JSON_PATCH)) {
                throw new WebhookException("unsupported patch type " + GoText.quoted(patchType));
            }
            return operations;
        }

        private static WebhookException undecodable(String why) {
            return new WebhookException("received undecodable patch in webhook response: " + why);
        }
    }

    private String apiVersion() {
        return "admission.k8s.io/" + reviewVersion;
    }

    /**
     * What is sent.
     *
     * @param request the write without its objects
     */
    ObjectNode question(
            ObjectNode request, Optional<ObjectNode> object, Optional<ObjectNode> before) {
        var review =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", KIND)
                        .put("apiVersion", apiVersion());
        var asked = review.putObject("request").put("uid", uid);
        asked.setAll(request);
        asked.set("object", orNull(object));
        asked.set("oldObject", orNull(before));
        return review;
    }

    private static JsonNode orNull(Optional<ObjectNode> object) {
        return object.<JsonNode>map(one -> one).orElse(JsonNodeFactory.instance.nullNode());
    }

    /**
     * Reads what came back.
     *
     * @param mayChange whether the webhook may patch the object
     * @throws WebhookException it is no answer to the question
     */
    Answer answer(byte[] body, boolean mayChange) throws WebhookException {
        JsonNode review;
        try {
            review = Json.parseWrapped(body);
        } catch (ApiStatusException e) {
            throw new WebhookException(e.status().message());
        }
        var response = review.path("response");
        if (!response.isObject()) {
            throw new WebhookException("webhook response was absent");
        }
        // Kubernetes checks none of this for v1beta1.
        boolean strict = reviewVersion.equals("v1");
        if (strict) {
            requireUid(Fields.text(response, "uid"));
            requireKind(review);
            requirePatchFields(response, mayChange);
        }
        return new Answer(
                Fields.flag(response, "allowed"),
                response.path("status"),
                Fields.text(response, "patch"),
                strict ? Fields.text(response, "patchType") : JSON_PATCH,
                Fields.strings(response, "warnings"),
                response.path("auditAnnotations"));
    }

    private void requireUid(String answered) throws WebhookException {
        if (!answered.equals(uid)) {
            throw new WebhookException(
                    "expected response.uid="
                            + GoText.quoted(uid)
                            + ", got "
                            + GoText.quoted(answered));
        }
    }

    private void requireKind(JsonNode review) throws WebhookException {
        String version = Fields.text(review, "apiVersion");
        String kind = Fields.text(review, "kind");
        if (!version.equals(apiVersion()) || !kind.equals(KIND)) {
            throw new WebhookException(
                    "expected webhook response of %s, Kind=%s, got %s, Kind=%s"
                            .formatted(apiVersion(), KIND, version, kind));
        }
    }

    private static void requirePatchFields(JsonNode response, boolean mayChange)
            throws WebhookException {
        boolean patch = !Fields.empty(response, "patch");
        boolean type = Fields.has(response, "patchType");
        if (!mayChange && (patch || type)) {
            throw new WebhookException(
                    "validating webhook may not return response."
                            + (patch ? "patch" : "patchType"));
        }
        if (patch != type) {
            throw new WebhookException(
                    patch
                            ? "webhook returned response.patch but not response.patchType"
                            : "webhook returned response.patchType but not response.patch");
        }
    }
}
