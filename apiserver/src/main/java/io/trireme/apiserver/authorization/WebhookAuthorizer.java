package io.trireme.apiserver.authorization;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Decision;
import io.trireme.apiserver.upstream.KubeconfigWebhook.Retries;
import io.trireme.apiserver.upstream.WebhookException;

import tools.jackson.databind.JsonNode;

import java.util.Optional;
import java.util.function.LongSupplier;

/** An authorizer that sends SubjectAccessReviews to a webhook, and caches its responses. */
final class WebhookAuthorizer implements Authorizer.Link {
    /** The cache's budget. Callers choose what is in a review, so its size is counted. */
    private static final int CACHE_CHARS_MAX = 4 << 20;

    private static final int ENTRY_CHARS_MAX = 10_000;

    private final AuthorizationConfig.Webhook config;

    /** By the review's text. */
    private final ExpiringCache<String, Decision> cache;

    WebhookAuthorizer(AuthorizationConfig.Webhook config, LongSupplier nanoTime) {
        this.config = config;
        this.cache = new ExpiringCache<>(CACHE_CHARS_MAX, WebhookAuthorizer::chars, nanoTime);
    }

    @Override
    public Optional<String> reasonRulesIncomplete(User user) {
        return Optional.of("webhook authorizer does not support user rule resolution");
    }

    @Override
    public Decision decide(Attributes request) {
        var spec = ReviewSpec.of(request);
        var match = config.conditions().match(spec);
        if (!match.errors().isEmpty()) {
            return config.onFailure().withError(String.join(", ", match.errors()));
        }
        if (!match.holds()) {
            return Decision.NO_OPINION;
        }
        String review = ReviewSpec.review(spec, config.version()).toString();
        return cache.find(review).orElseGet(() -> ask(review));
    }

    private Decision ask(String review) {
        try {
            var response =
                    Json.parse(
                            config.client()
                                    .post(
                                            review.getBytes(UTF_8),
                                            config.timeout(),
                                            Retries.DEFAULT));
            if (!response.path("status").isObject()) {
                return config.onFailure()
                        .withError("the authorization webhook's response has no status");
            }
            var decision = decision(response.path("status"));
            remember(review, decision);
            return decision;
        } catch (WebhookException e) {
            return config.onFailure().withError(e.getMessage());
        } catch (ApiStatusException e) {
            return config.onFailure()
                    .withError(
                            "the authorization webhook's response is not JSON: "
                                    + e.status().message());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            // Whatever the failure policy says: a caller's short timeout must not skip the webhook.
            return Decision.deny("").withError("context canceled");
        }
    }

    private static Decision decision(JsonNode status) {
        boolean allowed = status.path("allowed").booleanValue(false);
        boolean denied = status.path("denied").booleanValue(false);
        String error =
                allowed && denied
                        ? "webhook subject access review returned both allow and deny response"
                        : "";
        return new Decision(allowed && !denied, denied, Fields.text(status, "reason"), error);
    }

    private static int chars(String review, Decision decision) {
        return review.length() + decision.reason().length();
    }

    private void remember(String review, Decision decision) {
        var ttl = decision.allowed() ? config.authorizedTtl() : config.unauthorizedTtl();
        if (!ttl.isZero() && chars(review, decision) <= ENTRY_CHARS_MAX) {
            cache.put(review, decision, ttl);
        }
    }
}
