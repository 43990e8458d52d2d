package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.cel.MatchConditions;
import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.registry.admission.MatchConstraints;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A webhook as it is registered.
 *
 * @param configuration the name of the object that registers it
 * @param clientConfig where it is reached
 * @param mayFail whether a write goes on without its answer
 * @param harmless whether it may be asked about a dry run
 * @param again whether it wants to see what others changed after it
 * @param reviewVersion of the AdmissionReview that it understands
 */
record Webhook(
        String configuration,
        String name,
        MatchConstraints constraints,
        MatchConditions conditions,
        JsonNode clientConfig,
        Duration limit,
        boolean mayFail,
        boolean harmless,
        boolean again,
        String reviewVersion) {
    private static final Set<String> HARMLESS = Set.of("None", "NoneOnDryRun");
    private static final List<String> REVIEWS = List.of("v1", "v1beta1");

    static List<Webhook> allOf(JsonNode configuration) {
        String name = Fields.text(configuration, "metadata", "name");
        return Fields.objects(configuration, "webhooks").stream()
                .map(one -> of(name, one))
                .toList();
    }

    private static Webhook of(String configuration, JsonNode webhook) {
        return new Webhook(
                configuration,
                Fields.text(webhook, "name"),
                MatchConstraints.ofWebhook(webhook),
                MatchConditions.of(webhook, false),
                webhook.path("clientConfig"),
                Duration.ofSeconds(Fields.number(webhook, "timeoutSeconds")),
                Fields.text(webhook, "failurePolicy").equals("Ignore"),
                HARMLESS.contains(Fields.text(webhook, "sideEffects")),
                Fields.text(webhook, "reinvocationPolicy").equals("IfNeeded"),
                Fields.strings(webhook, "admissionReviewVersions").stream()
                        .filter(REVIEWS::contains)
                        .findFirst()
                        .orElse(REVIEWS.getFirst()));
    }
}
