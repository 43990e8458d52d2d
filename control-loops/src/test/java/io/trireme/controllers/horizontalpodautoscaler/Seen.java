package io.trireme.controllers.horizontalpodautoscaler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.horizontalpodautoscaler.Reading.Sample;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * What a test's autoscaler sees. Pods are written {@code 300/1000}: usage and request in
 * thousandths; a usage {@code -} is not known. One more letter says that a pod is not ready ({@code
 * u}), pending ({@code p}), failed ({@code f}) or being deleted ({@code d}).
 */
final class Seen {
    static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");

    private Seen() {}

    static HorizontalPodAutoscaler autoscaler(
            int min, int max, String behavior, String... metrics) {
        String json =
                """
                {"metadata":{"name":"hpa","namespace":"shop"},"spec":{"minReplicas":%d,
                "maxReplicas":%d,"metrics":[%s]%s}}\
                """
                        .formatted(
                                min,
                                max,
                                String.join(",", metrics),
                                behavior.isEmpty() ? "" : ",\"behavior\":" + behavior);
        return ObjectCodec.read(json.getBytes(UTF_8), HorizontalPodAutoscaler.class);
    }

    static MetricSpec metric(String json) {
        return ObjectCodec.read(json.getBytes(UTF_8), MetricSpec.class);
    }

    static Observation of(HorizontalPodAutoscaler autoscaler, int current, String pods) {
        var scale =
                new ScaleBuilder()
                        .withNewSpec()
                        .withReplicas(current)
                        .endSpec()
                        .withNewStatus()
                        .withReplicas(current)
                        .withSelector("app=web")
                        .endStatus()
                        .build();
        List<Pod> selected = new ArrayList<>();
        for (String pod : words(pods)) {
            selected.add(pod("p" + selected.size(), pod));
        }
        return new Observation(
                autoscaler, scale, selected, AutoscalerConfig.DEFAULT, ReconcileTime.at(NOW));
    }

    /** The values of the same pods, as a metrics API tells them. */
    static Reading.OfPods reading(String pods) {
        var samples = new TreeMap<String, Sample>();
        int i = 0;
        for (String pod : words(pods)) {
            String usage = pod.substring(0, pod.indexOf('/'));
            if (!usage.equals("-")) {
                samples.put(
                        "p" + i, new Sample(Long.parseLong(usage), NOW, Duration.ofSeconds(30)));
            }
            i++;
        }
        return new Reading.OfPods(samples);
    }

    private static List<String> words(String pods) {
        return pods == null || pods.isBlank() ? List.of() : List.of(pods.trim().split(" +"));
    }

    private static Pod pod(String name, String text) {
        char state = text.charAt(text.length() - 1);
        String request = text.substring(text.indexOf('/') + 1).replaceAll("[a-z]", "");
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .withDeletionTimestamp(state == 'd' ? NOW.toString() : null)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withNewResources()
                .addToRequests("cpu", new Quantity(request + "m"))
                .endResources()
                .endContainer()
                .endSpec()
                .withNewStatus()
                .withPhase(state == 'p' ? "Pending" : state == 'f' ? "Failed" : "Running")
                .withStartTime("2026-01-01T00:00:00Z")
                .addNewCondition()
                .withType("Ready")
                .withStatus(state == 'u' ? "False" : "True")
                .withLastTransitionTime("2026-01-01T00:00:10Z")
                .endCondition()
                .endStatus()
                .build();
    }
}
