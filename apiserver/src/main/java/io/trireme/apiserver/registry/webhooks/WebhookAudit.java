package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.names.Names;
import io.trireme.apiserver.AuditAnnotations;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The audit annotations of one webhook call. It is created on the request's thread; any thread may
 * use it.
 *
 * @param type {@code mutation} or {@code validating}, as the keys spell it
 * @param position the last part of the keys, such as {@code round_0_index_2}
 */
record WebhookAudit(AuditAnnotations annotations, Webhook webhook, String type, String position) {
    private static final String DOMAIN = ".webhook.admission.k8s.io/";

    static WebhookAudit mutating(Webhook webhook, int round, int index) {
        return new WebhookAudit(
                AuditAnnotations.current(),
                webhook,
                "mutation",
                "round_" + round + "_index_" + index);
    }

    static WebhookAudit validating(Webhook webhook, int index) {
        return new WebhookAudit(
                AuditAnnotations.current(), webhook, "validating", "round_0_index_" + index);
    }

    /**
     * Adds the webhook's own annotations under its name. As in Kubernetes, invalid keys are
     * dropped.
     */
    void responded(AdmissionReview.Answer answer) {
        for (var entry : answer.auditAnnotations().properties()) {
            String key = webhook.name() + "/" + entry.getKey();
            if (Names.qualifiedName(key).isEmpty()) {
                annotations.put(key, entry.getValue().stringValue(""));
            }
        }
    }

    void failedOpen() {
        annotations.put("failed-open." + type + DOMAIN + position, webhook.name());
    }

    void mutated(boolean changed) {
        annotations.put(type + DOMAIN + position, identity().put("mutated", changed).toString());
    }

    /** A patch can hold a Secret's data, so only an event with request bodies gets it. */
    void patched(JsonNode patch) {
        annotations.putWithBody(
                "patch" + DOMAIN + position,
                () -> identity().set("patch", patch).put("patchType", "JSONPatch").toString());
    }

    private ObjectNode identity() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("configuration", webhook.configuration())
                .put("webhook", webhook.name());
    }
}
