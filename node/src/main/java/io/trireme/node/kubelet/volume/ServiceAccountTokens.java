package io.trireme.node.kubelet.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceType;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.json.StatusReader;
import io.trireme.node.NodeContext;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The service account tokens of one pod, bound to it. They are replaced at 80 % of their lifetime,
 * and when the signing key has changed.
 */
final class ServiceAccountTokens {
    private static final long EXPIRATION_SECONDS_DEFAULT = 3600;
    private static final Duration AGE_MAX = Duration.ofHours(24);

    /** A token and the time at which it has to be replaced. */
    record Token(String value, Instant refreshAt) {
        Instant expiresAt() {
            return Instant.ofEpochSecond(claims(value).path("exp").asLong(0));
        }

        @Override
        public String toString() {
            return "token until " + refreshAt;
        }
    }

    private record Request(String audience, long expirationSeconds) {
        static Request of(ServiceAccountTokenProjection source) {
            return new Request(
                    requireNonNullElse(source.getAudience(), ""),
                    requireNonNullElse(source.getExpirationSeconds(), EXPIRATION_SECONDS_DEFAULT));
        }
    }

    private final NodeContext context;
    private final Map<Request, Token> tokens = new HashMap<>();

    ServiceAccountTokens(NodeContext context) {
        this.context = context;
    }

    /**
     * Returns the current token, which may be due.
     *
     * @param onDisk the token that the volume holds; a restarted agent goes on with it
     */
    Optional<Token> find(ServiceAccountTokenProjection source, Optional<byte[]> onDisk) {
        Request request = Request.of(source);
        if (!tokens.containsKey(request) && onDisk.isPresent()) {
            String value = new String(onDisk.get(), UTF_8);
            JsonNode claims = claims(value);
            var issued = Instant.ofEpochSecond(claims.path("iat").asLong(0));
            tokens.put(request, new Token(value, issued.plus(refreshAge(request, claims))));
        }
        return Optional.ofNullable(tokens.get(request))
                .map(token -> isOfOldKey(token) ? new Token(token.value(), Instant.EPOCH) : token);
    }

    private boolean isOfOldKey(Token token) {
        return context.tokenKey().supersedes(part(token.value(), 0).path("kid").asString(""));
    }

    /** Requests a new token. */
    Token issue(Pod pod, ServiceAccountTokenProjection source) throws InterruptedException {
        Request request = Request.of(source);
        // Counted on this node's clock, so that a skewed clock does not make every token due.
        Instant issued = context.clock().instant();
        ApiResponse response = send(pod, request);
        String value =
                ObjectCodec.read(response.body(), JsonNode.class).at("/status/token").asString("");
        if (value.isEmpty()) {
            throw new VolumeException("failed to fetch token: the response has no token");
        }
        var token = new Token(value, issued.plus(refreshAge(request, claims(value))));
        tokens.put(request, token);
        return token;
    }

    private ApiResponse send(Pod pod, Request request) throws InterruptedException {
        ObjectMeta metadata = pod.getMetadata();
        var boundTo =
                Map.of(
                        "apiVersion",
                        "v1",
                        "kind",
                        "Pod",
                        "name",
                        metadata.getName(),
                        "uid",
                        metadata.getUid());
        var spec =
                Map.of(
                        "audiences",
                        request.audience().isEmpty() ? List.of() : List.of(request.audience()),
                        "expirationSeconds",
                        request.expirationSeconds(),
                        "boundObjectRef",
                        boundTo);
        var body =
                Map.of(
                        "apiVersion",
                        "authentication.k8s.io/v1",
                        "kind",
                        "TokenRequest",
                        "spec",
                        spec);
        String account = requireNonNullElse(pod.getSpec().getServiceAccountName(), "");
        if (account.isEmpty()) {
            throw new VolumeException("failed to fetch token: the pod has no serviceAccountName");
        }
        String path =
                ResourceType.of(ServiceAccount.class)
                        .objectPath(new ObjectKey(metadata.getNamespace(), account), "token");
        var headers =
                new TreeMap<>(
                        Map.of("accept", "application/json", "content-type", "application/json"));
        try {
            var response =
                    context.client()
                            .call(new ApiCall("POST", path, headers, ObjectCodec.write(body)));
            if (!response.success()) {
                throw new ApiClientException(
                        StatusReader.read(response.status(), response.headers(), response.body()));
            }
            return response;
        } catch (ApiClientException | ApiUnreachableException e) {
            throw new VolumeException("failed to fetch token: " + e.getMessage(), e);
        }
    }

    /** The server may shorten a lifetime, or extend it for clients that never reload a token. */
    private static Duration refreshAge(Request request, JsonNode claims) {
        long granted = claims.path("exp").asLong(0) - claims.path("iat").asLong(0);
        long seconds =
                granted > 0
                        ? Math.min(granted, request.expirationSeconds())
                        : request.expirationSeconds();
        return Duration.ofSeconds(Math.min(seconds * 8 / 10, AGE_MAX.toSeconds()));
    }

    /** Returns a JWT's claims. Anything else has none, and so counts as due if found on disk. */
    private static JsonNode claims(String token) {
        return part(token, 1);
    }

    private static JsonNode part(String token, int index) {
        String[] parts = token.split("\\.", -1);
        try {
            return parts.length == 3
                    ? ObjectCodec.read(Base64.getUrlDecoder().decode(parts[index]), JsonNode.class)
                    : MissingNode.getInstance();
        } catch (IllegalArgumentException | MalformedObjectException _) {
            return MissingNode.getInstance();
        }
    }
}
