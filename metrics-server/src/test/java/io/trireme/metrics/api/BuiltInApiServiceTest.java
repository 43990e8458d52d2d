package io.trireme.metrics.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

final class BuiltInApiServiceTest {
    /** A cache with at most one APIService, and an API server that notes the calls. */
    private record Cluster(Optional<ObjectNode> stored, List<String> calls)
            implements ObjectReader, ApiTransport {
        @Override
        public List<ObjectNode> list(GroupResource resource, String namespace) {
            return stored.stream().toList();
        }

        @Override
        public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
            return stored;
        }

        @Override
        public AutoCloseable onChange(GroupResource resource, Runnable listener) {
            return () -> {};
        }

        @Override
        public ApiResponse call(ApiCall call) {
            String version =
                    Json.parse(call.body()).at("/preconditions/resourceVersion").asString("");
            calls.add(call.method() + version);
            return new ApiResponse(200, new TreeMap<>(), new byte[0]);
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  |                                      | false | [POST]
                    true  | {"spec":{}}                          | true  | []
                    true  | {"spec":{"service":{}}}              | false | []
                    false |                                      | false | []
                    false | {"metadata":{"resourceVersion":"7"}} | false | [DELETE7]
                    false | {"spec":{"service":{}}}              | false | []
                    false | {"metadata":{"labels":{"kube-aggregator.kubernetes.io/automanaged":"true"}}} | false | []
                    """)
    void onlyTheBuiltInApiServiceIsServedCreatedOrDeleted(
            boolean enabled, String stored, boolean active, String calls) throws Exception {
        var cluster =
                new Cluster(
                        Optional.ofNullable(stored)
                                .map(json -> (ObjectNode) Json.parse(json.getBytes(UTF_8))),
                        new ArrayList<>());
        try (var apiService = new BuiltInApiService(enabled, cluster)) {
            apiService.reconcile(new ApiClient(cluster));
            assertEquals(active, apiService.isActive());
        }
        assertEquals(calls, cluster.calls().toString());
    }
}
