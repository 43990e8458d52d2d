package io.trireme.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

final class ResourceClientTest implements ApiTransport {
    private final List<String> targets = new ArrayList<>();

    @Test
    void extractFollowsThePagesAndKeepsOnlyTheParts() throws InterruptedException {
        List<String> names =
                new ApiClient(this)
                        .resource(ConfigMap.class)
                        .extract(
                                "shop",
                                ListOptions.labels("app"),
                                map ->
                                        Optional.of(map.getMetadata().getName())
                                                .filter(name -> !name.equals("b1")));

        assertEquals(List.of("a1", "a2", "b2"), names);
        assertEquals(
                List.of(
                        "/api/v1/namespaces/shop/configmaps?labelSelector=app&limit=100",
                        "/api/v1/namespaces/shop/configmaps?continue=next&labelSelector=app&limit=100"),
                targets);
    }

    @Override
    public ApiResponse call(ApiCall call) {
        targets.add(call.pathAndQuery());
        String page =
                """
                {"metadata": {"resourceVersion": "1", "continue": "%s"},
                 "items": [{"metadata": {"name": "a%2$d"}}, {"metadata": {"name": "b%2$d"}}]}\
                """
                        .formatted(targets.size() == 1 ? "next" : "", targets.size());
        return new ApiResponse(200, new TreeMap<>(), page.getBytes(UTF_8));
    }

    @Override
    public ApiStream stream(ApiCall call) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
