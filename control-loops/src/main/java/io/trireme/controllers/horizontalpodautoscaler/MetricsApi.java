package io.trireme.controllers.horizontalpodautoscaler;

import static io.trireme.controllers.horizontalpodautoscaler.MetricsCall.encode;

import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricIdentifier;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.trireme.api.pod.Amounts;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.quantity.QuantityFormatException;
import io.trireme.api.text.Durations;
import io.trireme.client.ApiClient;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.controllers.horizontalpodautoscaler.MetricsCall.Answer;
import io.trireme.controllers.horizontalpodautoscaler.Reading.Sample;
import io.trireme.controllers.scale.Scales;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads metrics where the aggregation layer finds them: {@code metrics.k8s.io} (metrics-server),
 * {@code custom.metrics.k8s.io} and {@code external.metrics.k8s.io} (adapters). Each of them may be
 * absent, or answer nonsense; that is a reading, too.
 */
final class MetricsApi {
    private final MetricsCall resources;
    private final CustomMetrics custom;
    private final MetricsCall external;

    MetricsApi(ApiClient client, Scales kinds) {
        this.resources = new MetricsCall(client, "resource metrics API");
        this.custom = new CustomMetrics(client, kinds);
        this.external = new MetricsCall(client, "external metrics API");
    }

    /**
     * @param selector of the target's pods, as its scale says it
     */
    Reading read(String namespace, String selector, MetricSpec metric) throws InterruptedException {
        try {
            return ask(namespace, selector, metric);
        } catch (DateTimeParseException | QuantityFormatException | MalformedObjectException e) {
            return new Reading.Failed(
                    "unable to parse the response of a metrics API: " + e.getMessage());
        }
    }

    private Reading ask(String namespace, String selector, MetricSpec metric)
            throws InterruptedException {
        return switch (metric.getType()) {
            case "Resource" -> ofPods(namespace, selector, metric.getResource().getName(), "");
            case "ContainerResource" ->
                    ofPods(
                            namespace,
                            selector,
                            metric.getContainerResource().getName(),
                            metric.getContainerResource().getContainer());
            case "Pods" -> custom.ofPods(namespace, selector, metric.getPods().getMetric());
            case "Object" ->
                    custom.ofObject(
                            namespace,
                            metric.getObject().getDescribedObject(),
                            metric.getObject().getMetric());
            case "External" -> external(namespace, metric.getExternal().getMetric());
            case String type -> new Reading.Failed("unknown metric source type " + type);
        };
    }

    private Reading ofPods(String namespace, String selector, String resource, String container)
            throws InterruptedException {
        Answer answer =
                resources.get(
                        "/apis/metrics.k8s.io/v1beta1/namespaces/" + encode(namespace) + "/pods",
                        Map.of("labelSelector", selector),
                        "pods.metrics.k8s.io");
        return switch (answer) {
            case Answer.Refused(var failure) -> failure;
            case Answer.Items(var pods) -> {
                var samples = new TreeMap<String, Sample>();
                for (JsonNode pod : pods) {
                    Optional<Long> usage = usage(pod, resource, container);
                    if (usage.isPresent()) {
                        samples.put(
                                pod.path("metadata").path("name").asString(""),
                                new Sample(
                                        usage.get(),
                                        Instant.parse(pod.path("timestamp").asString("")),
                                        Durations.parse(pod.path("window").asString(""))
                                                .orElse(Duration.ZERO)));
                    }
                }
                yield new Reading.OfPods(samples);
            }
        };
    }

    /** Empty if a container that counts does not say. */
    private static Optional<Long> usage(JsonNode pod, String resource, String container) {
        long sum = 0;
        boolean found = false;
        for (JsonNode one : pod.path("containers")) {
            if (!container.isEmpty() && !one.path("name").asString("").equals(container)) {
                continue;
            }
            JsonNode amount = one.path("usage").path(resource);
            if (amount.isMissingNode()) {
                return Optional.empty();
            }
            sum = Amounts.saturatedSum(sum, Quantity.parse(amount.asString()).milliValue());
            found = true;
        }
        return found ? Optional.of(sum) : Optional.empty();
    }

    /** All values of the metric together, at most what a long can hold. */
    private Reading external(String namespace, MetricIdentifier metric)
            throws InterruptedException {
        Answer answer =
                external.get(
                        "/apis/external.metrics.k8s.io/v1beta1/namespaces/%s/%s"
                                .formatted(encode(namespace), encode(metric.getName())),
                        Map.of("labelSelector", MetricsCall.text(metric.getSelector())),
                        metric.getName() + ".external.metrics.k8s.io");
        return switch (answer) {
            case Answer.Refused(var failure) -> failure;
            case Answer.Items(var items) -> {
                double sum = items.stream().mapToDouble(MetricsCall::value).sum();
                yield new Reading.Total(
                        sum >= Long.MAX_VALUE
                                ? Long.MAX_VALUE
                                : items.stream().mapToLong(MetricsCall::value).sum());
            }
        };
    }
}
