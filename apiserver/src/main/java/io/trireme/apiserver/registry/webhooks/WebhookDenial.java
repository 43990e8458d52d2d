package io.trireme.apiserver.registry.webhooks;

import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatus.Cause;
import io.trireme.api.status.ApiStatus.Details;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.Optional;

/** The error for a write that a webhook denies, with the webhook's name and message. */
final class WebhookDenial {
    private static final int CODE_MIN = 400;
    private static final int CODE_MAX = 599;

    private WebhookDenial() {}

    /**
     * @param status the webhook's explanation, any part of which may be missing
     */
    static ApiStatus status(String webhook, JsonNode status) {
        String denied = "admission webhook " + GoText.quoted(webhook) + " denied the request";
        String reason = Fields.text(status, "reason");
        String message = Fields.text(status, "message");
        String why = message.isEmpty() ? reason : message;
        return new ApiStatus(
                Math.clamp(Fields.number(status, "code"), CODE_MIN, CODE_MAX),
                reason,
                why.isEmpty() ? denied + " without explanation" : denied + ": " + why,
                status.path("details").isObject()
                        ? Optional.of(details(status.path("details")))
                        : Optional.empty());
    }

    private static Details details(JsonNode details) {
        return new Details(
                Fields.text(details, "name"),
                Fields.text(details, "group"),
                Fields.text(details, "kind"),
                Fields.text(details, "uid"),
                Fields.objects(details, "causes").stream()
                        .map(cause ->
                                new Cause(
                                        Fields.text(cause, "reason"),
                                        Fields.text(cause, "message"),
                                        Fields.text(cause, "field")))
                        .toList(),
                (int) Fields.number(details, "retryAfterSeconds"));
    }
}
