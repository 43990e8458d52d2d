package io.trireme.controllers.horizontalpodautoscaler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.scale.Scales;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class MetricsApiTest {
    private static final String CUSTOM = "/apis/custom.metrics.k8s.io";
    private static final String RESOURCE =
            "{\"type\":\"Resource\",\"resource\":{\"name\":\"cpu\"}}";
    private static final String CONTAINER =
            """
            {"type":"ContainerResource","containerResource":{"name":"cpu","container":"b"}}\
            """;
    private static final String PODS =
            """
            {"type":"Pods","pods":{"metric":{"name":"qps","selector":{"matchLabels":{"a":"b"}}}}}\
            """;
    private static final String NAMESPACE =
            """
            {"type":"Object","object":{"metric":{"name":"hits"},
            "describedObject":{"kind":"Namespace","name":"x"}}}\
            """;
    private static final String EXTERNAL =
            "{\"type\":\"External\",\"external\":{\"metric\":{\"name\":\"queue\"}}}";

    /** Answers by path; everything else is not found, as a server without aggregation says it. */
    private record Answers(Map<String, String> bodies) implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) {
            String body = bodies.get(call.pathAndQuery());
            return new ApiResponse(
                    body == null ? 404 : 200,
                    new TreeMap<>(),
                    (body == null ? "404 page not found" : body).getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private static Reading read(String metric, Map<String, String> bodies)
            throws InterruptedException {
        var client = new ApiClient(new Answers(bodies));
        var kinds =
                new Scales(
                        new MetadataCaches(
                                client,
                                new SharedInformers(client, new Random(1), new MetricRegistry()),
                                new Random(1),
                                new MetricRegistry()),
                        client);
        return new MetricsApi(client, kinds).read("shop", "app=web", Seen.metric(metric));
    }

    private static String metric(String name) {
        return switch (name) {
            case "resource" -> RESOURCE;
            case "container" -> CONTAINER;
            case "pods" -> PODS;
            case "namespace" -> NAMESPACE;
            default -> EXTERNAL;
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    resource  | resource metrics API: the server could not find the requested resource (get pods.metrics.k8s.io)
                    pods      | custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered
                    external  | external metrics API: the server could not find the requested resource (get queue.external.metrics.k8s.io)
                    """)
    void absentApisAreNamedAsKubernetesDoes(String metric, String reason)
            throws InterruptedException {
        assertEquals(
                new Reading.Failed("unable to fetch metrics from " + reason),
                read(metric(metric), Map.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    resource  | {p=Sample[milliValue=300, at=2026-01-01T00:00:00Z, window=PT1M30S]}
                    container | {p=Sample[milliValue=200, at=2026-01-01T00:00:00Z, window=PT1M30S], q=Sample[milliValue=1, at=2026-01-01T00:00:00Z, window=PT0S]}
                    """)
    void containersOfAPodAreAddedUpUnlessOneDoesNotSay(String metric, String samples)
            throws InterruptedException {
        var reading =
                read(
                        metric(metric),
                        Map.of(
                                "/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods?labelSelector=app%3Dweb",
                                """
                                {"items":[{"metadata":{"name":"p"},"timestamp":"2026-01-01T00:00:00Z",
                                "window":"1m30s","containers":[{"name":"a","usage":{"cpu":"100m"}},
                                {"name":"b","usage":{"cpu":"200m"}}]},
                                {"metadata":{"name":"q"},"timestamp":"2026-01-01T00:00:00Z",
                                "containers":[{"name":"a","usage":{}},{"name":"b","usage":{"cpu":"1m"}}]}]}\
                                """));

        assertEquals(samples, ((Reading.OfPods) reading).samples().toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pods      | /v1beta2/namespaces/shop/pods/*/qps?labelSelector=app%3Dweb&metricLabelSelector=a%3Db | OfPods[samples={p=Sample[milliValue=1500, at=2026-01-01T00:00:00Z, window=PT10S]}]
                    namespace | /v1beta2/namespaces/shop/metrics/hits | Total[milliValue=1500]
                    """)
    void adaptersAreAskedInTheirNewestVersion(String metric, String path, String reading)
            throws InterruptedException {
        var bodies =
                Map.of(
                        CUSTOM,
                        "{\"versions\":[{\"version\":\"v1beta1\"},{\"version\":\"v1beta2\"}]}",
                        CUSTOM + path,
                        """
                        {"items":[{"describedObject":{"name":"p"},"value":"1500m","windowSeconds":10,
                        "timestamp":"2026-01-01T00:00:00Z"}]}\
                        """);

        assertEquals(reading, read(metric(metric), bodies).toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"items":[{"value":"2"},{"value":"500m"}]} | Total[milliValue=2500]
                    {"items":[]}                               | Failed[reason=no metrics returned from external metrics API]
                    {"items":[{"value":"many"}]}               | Failed[reason=unable to parse the response of a metrics API: quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$']
                    """)
    void valuesFromOutsideAreAddedUp(String body, String reading) throws InterruptedException {
        var bodies = Map.of("/apis/external.metrics.k8s.io/v1beta1/namespaces/shop/queue", body);

        assertEquals(reading, read(EXTERNAL, bodies).toString());
    }
}
