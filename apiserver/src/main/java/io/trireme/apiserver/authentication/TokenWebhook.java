package io.trireme.apiserver.authentication;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;
import io.trireme.apiserver.tokens.TokenVerdict;
import io.trireme.apiserver.upstream.KubeconfigWebhook;
import io.trireme.apiserver.upstream.WebhookException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;

/**
 * Sends TokenReviews to a webhook. Its responses are cached, failed calls are not, and callers with
 * the same token share one call. Any thread may call.
 */
final class TokenWebhook {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Authentication precedes flow control, so it needs a limit of its own. */
    private static final int CALLS_MAX = 256;

    private static final int REASON_CHARS_MAX = 1024;

    private final AuthenticationConfig.Webhook config;
    private final KubeconfigWebhook webhook;
    private final ExpiringCache<String, TokenVerdict> cache;

    /** Guarded by itself. */
    private final Map<String, CompletableFuture<TokenVerdict>> calls = new HashMap<>();

    TokenWebhook(AuthenticationConfig.Webhook config, LongSupplier nanoTime) throws IOException {
        this.config = config;
        this.webhook = KubeconfigWebhook.read(config.kubeconfig());
        this.cache = TokenCache.create(nanoTime);
    }

    /**
     * @param asked the audiences of which the token needs one
     * @param own the API server's audiences, which a response without audiences means
     * @throws ApiStatusException 429 while too many calls are in progress
     */
    TokenVerdict authenticate(String token, List<String> asked, List<String> own)
            throws InterruptedException {
        String key = TokenCache.key(token, asked);
        CompletableFuture<TokenVerdict> call;
        synchronized (calls) {
            var cached = cache.find(key);
            if (cached.isPresent()) {
                return cached.get();
            }
            if (calls.size() >= CALLS_MAX && !calls.containsKey(key)) {
                throw new ApiStatusException(
                        ApiStatus.tooManyRequests(
                                "Too many requests, please try again later: the token webhook is"
                                        + " reviewing "
                                        + CALLS_MAX
                                        + " tokens"));
            }
            call = calls.computeIfAbsent(key, _ -> start(key, token, asked, own));
        }
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the call of the token webhook failed", e.getCause());
        }
    }

    /** The call has a thread of its own, so that one caller's deadline does not end it for all. */
    private CompletableFuture<TokenVerdict> start(
            String key, String token, List<String> asked, List<String> own) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        var verdict = verdict(review(token, asked), token, asked, own);
                        cache.put(key, verdict, config.cacheTtl());
                        return verdict;
                    } catch (WebhookException | ApiStatusException | InterruptedException e) {
                        return rejection(String.valueOf(e.getMessage()), token);
                    } finally {
                        synchronized (calls) {
                            calls.remove(key);
                        }
                    }
                },
                Thread.ofVirtual().name("token-webhook")::start);
    }

    private JsonNode review(String token, List<String> asked)
            throws WebhookException, InterruptedException {
        var review = JsonNodeFactory.instance.objectNode();
        review.put("kind", "TokenReview")
                .put("apiVersion", "authentication.k8s.io/" + config.version())
                .putObject("metadata");
        var spec = review.putObject("spec").put("token", token);
        if (!asked.isEmpty()) {
            asked.forEach(spec.putArray("audiences")::add);
        }
        review.putObject("status").putObject("user");
        return Json.parse(
                        webhook.post(
                                Json.write(review), TIMEOUT, KubeconfigWebhook.Retries.DEFAULT))
                .path("status");
    }

    /** The reason is logged and cached, and a webhook's error may quote the request. */
    private static TokenVerdict rejection(String reason, String token) {
        String safe = reason.replace(token, "[token]");
        return new TokenVerdict.Refused(
                safe.substring(0, Math.min(safe.length(), REASON_CHARS_MAX)));
    }

    private static TokenVerdict verdict(
            JsonNode status, String token, List<String> asked, List<String> own) {
        var authenticated = status.path("authenticated");
        if (!authenticated.isBoolean() || !authenticated.booleanValue()) {
            String error = Fields.text(status, "error");
            return error.isEmpty() ? new TokenVerdict.Unknown() : rejection(error, token);
        }
        var named = Fields.strings(status, "audiences");
        var common = asked.stream().filter((named.isEmpty() ? own : named)::contains).toList();
        if (common.isEmpty() && !asked.isEmpty()) {
            return new TokenVerdict.Unknown();
        }
        var user = status.path("user");
        if (Fields.text(user, "username").isEmpty()) {
            return new TokenVerdict.Refused("the token webhook returned no username");
        }
        var extra = new TreeMap<String, List<String>>();
        for (String key : user.path("extra").propertyNames()) {
            extra.put(key, Fields.strings(user, "extra", key));
        }
        return new TokenVerdict.Accepted(
                new User(
                        Fields.text(user, "username"),
                        Fields.text(user, "uid"),
                        Fields.strings(user, "groups"),
                        extra),
                common);
    }
}
