package io.trireme.node.kubelet.volume;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.ObjectCodec;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A transport that answers TokenRequests with unsigned tokens and passes on all other calls. */
final class TokenIssuer implements ApiTransport {
    final List<JsonNode> requests = new ArrayList<>();
    boolean reachable = true;

    private final ApiTransport next;
    private final InstantSource clock;

    TokenIssuer(ApiTransport next, InstantSource clock) {
        this.next = next;
        this.clock = clock;
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        if (!call.pathAndQuery().equals("/api/v1/namespaces/ns/serviceaccounts/app/token")) {
            return next.call(call);
        }
        if (!reachable) {
            throw ApiUnreachableException.withoutEffect("connection refused", null);
        }
        requests.add(ObjectCodec.read(call.body(), JsonNode.class).get("spec"));
        long now = clock.instant().getEpochSecond();
        byte[] claims =
                ObjectCodec.write(
                        Map.of("iat", now, "exp", now + Duration.ofDays(365).toSeconds()));
        String token = "h." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims) + ".s";
        return new ApiResponse(
                201, new TreeMap<>(), ObjectCodec.write(Map.of("status", Map.of("token", token))));
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return next.stream(call);
    }

    @Override
    public void close() {}
}
