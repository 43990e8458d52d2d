package io.trireme.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.Map;

final class CountedTransportTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final MetricRegistry metrics = new MetricRegistry();
    private final ResourceClient<ConfigMap> maps =
            new ApiClient(server).countedAs("a-controller", metrics).resource(ConfigMap.class);

    @Test
    void callsCountByMethodAndAnswer() throws InterruptedException {
        assertEquals(0, maps.list("default", ListOptions.ALL).items().size());
        assertEquals(0, maps.list("default", ListOptions.ALL).items().size());
        assertThrows(ApiClientException.class, () -> maps.require("default", "missing"));

        assertCounts(Map.of("200", 2L, "404", 1L));
    }

    @Test
    void callsWithoutAnswerCount() {
        server.intercept(_ -> {
            throw ApiUnreachableException.withoutEffect("down", null);
        });

        assertThrows(ApiUnreachableException.class, () -> maps.list("default", ListOptions.ALL));

        assertCounts(Map.of("<error>", 1L));
    }

    private void assertCounts(Map<String, Long> getsByCode) {
        assertEquals(getsByCode.size(), metrics.getCounters().size());
        getsByCode.forEach((code, count) -> {
            Counter counter =
                    metrics.counter(
                            "rest_client_requests_total{name=\"a-controller\",method=\"GET\",code=\"%s\",host=\"local\"}"
                                    .formatted(code));
            assertEquals(count, counter.getCount());
        });
    }
}
