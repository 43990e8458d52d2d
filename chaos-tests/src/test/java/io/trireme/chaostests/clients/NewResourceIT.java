package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Every server serves a new resource once one of them has called it established: whoever asks next
 * never finds that there is none.
 */
@ClientTest
class NewResourceIT {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Workspace shop;
    private final RunningCluster cluster;
    private final String group;

    NewResourceIT(Workspace shop) {
        this.shop = shop;
        cluster = shop.cluster();
        group = shop.name() + ".example.com";
    }

    @AfterEach
    void removeDefinition() throws Exception {
        shop.succeed("delete", "crd", "gears." + group, "--wait=false", "--ignore-not-found");
    }

    @Test
    void establishedResourceIsServedByEveryServer() throws IOException {
        // 409 answers a repetition, where a server that was stopped did not tell the outcome.
        answer(
                cluster.balancer(),
                definition(),
                created -> created.status() == 201 || created.status() == 409);
        answer(
                cluster.balancer(),
                ApiCall.get(DEFINITIONS + "/gears." + group),
                NewResourceIT::isEstablished);

        for (String server : cluster.servers()) {
            var list = ApiCall.get("/apis/" + group + "/v1/gears");
            // One that starts or stops just now says so.
            var first =
                    answer(
                            cluster.apiAddress(server),
                            list,
                            listed -> listed.status() != 503 && listed.status() != 504);
            assertEquals(200, first.status(), () -> server + ": " + text(first));
        }
    }

    private static boolean isEstablished(ApiResponse definition) {
        return JSON.readTree(definition.body())
                .at("/status/conditions")
                .valueStream()
                .anyMatch(condition ->
                        condition.path("type").asString("").equals("Established")
                                && condition.path("status").asString("").equals("True"));
    }

    private static String text(ApiResponse answer) {
        return new String(answer.body(), UTF_8);
    }

    /** The first answer that counts. */
    private ApiResponse answer(URI server, ApiCall call, Predicate<ApiResponse> counts)
            throws IOException {
        var config = HttpTransportConfig.of(List.of(server), cluster.adminTls());
        try (var transport = new HttpTransport(config)) {
            var client = new ApiClient(transport);
            return await().atMost(LIMIT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .ignoreException(ApiUnreachableException.class)
                    .until(() -> client.call(call), counts);
        }
    }

    private ApiCall definition() {
        String definition =
                """
                {"metadata": {"name": "gears.%1$s"},
                 "spec": {"group": "%1$s", "scope": "Cluster",
                  "names": {"plural": "gears", "kind": "Gear"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                                "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                """
                        .formatted(group);
        return new ApiCall(
                "POST",
                DEFINITIONS,
                new TreeMap<>(
                        Map.of("accept", "application/json", "content-type", "application/json")),
                definition.getBytes(UTF_8));
    }
}
