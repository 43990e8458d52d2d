package io.trireme.apiserver.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Pages in browsers cannot say {@code Authorization} when they open a WebSocket: Kubernetes takes
 * their bearer token from among the protocols they ask for.
 */
final class BearerProtocol {
    private static final String HEADER = "Sec-WebSocket-Protocol";
    private static final String PREFIX = "base64url.bearer.authorization.k8s.io.";

    private BearerProtocol() {}

    /**
     * The token; what is no token if it is malformed, comes twice, or has no other protocol beside
     * it that the server could agree to.
     */
    static Optional<String> token(ApiRequest request) {
        var protocols = protocols(request);
        if (protocols.isEmpty()) {
            return Optional.empty();
        }
        var tokens = protocols.stream().filter(one -> one.startsWith(PREFIX)).toList();
        if (tokens.isEmpty()) {
            return Optional.empty();
        }
        if (tokens.size() > 1 || protocols.size() == 1) {
            return Optional.of(PREFIX);
        }
        String encoded = tokens.getFirst().substring(PREFIX.length());
        try {
            return Optional.of(new String(Base64.getUrlDecoder().decode(encoded), UTF_8));
        } catch (IllegalArgumentException _) {
            return Optional.of(PREFIX);
        }
    }

    private static List<String> protocols(ApiRequest request) {
        if (!request.asksForWebSocket()) {
            return List.of();
        }
        return request.headers().all(HEADER).stream()
                .flatMap(header -> Arrays.stream(header.split(",", -1)))
                .map(String::strip)
                .toList();
    }

    /** The request without the token, which is nobody's business from here on. */
    static ApiRequest takenFrom(ApiRequest request) {
        var protocols = new ArrayList<>(protocols(request));
        if (!protocols.removeIf(one -> one.startsWith(PREFIX))) {
            return request;
        }
        var headers = HttpHeaders.builder();
        request.headers()
                .forEach((name, value) -> {
                    if (!name.equalsIgnoreCase(HEADER)) {
                        headers.add(name, value);
                    }
                });
        return request.withHeaders(headers.add(HEADER, String.join(", ", protocols)).build());
    }
}
