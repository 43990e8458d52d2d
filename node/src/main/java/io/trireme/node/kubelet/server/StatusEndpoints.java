package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.metrics.BuildInfo;
import io.trireme.apiserver.metrics.HealthMetrics;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.serving.HealthChecks;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code /pods}, {@code /runningpods}, {@code /healthz}, {@code /metrics} and {@code
 * /metrics/slis}.
 */
final class StatusEndpoints {
    private final RunningPods pods;
    private final ContainerRuntime runtime;
    private final HealthChecks health;
    private final HealthMetrics healthMetrics = new HealthMetrics();
    private final MetricRegistry registry;
    private final VolumeMetrics volumes;
    private final LabelledMetrics labelled = new LabelledMetrics();
    private final LabelledMetrics.Counter requests =
            labelled.counter(
                    "kubelet_http_requests_total",
                    "Requests to the kubelet's server, by first path segment and status code.",
                    "long_running",
                    "method",
                    "path",
                    "server_type",
                    "code");

    StatusEndpoints(
            RunningPods pods, ContainerRuntime runtime, KubeletReports reports, NodeContext node) {
        this.pods = pods;
        this.runtime = runtime;
        this.registry = node.metrics();
        this.volumes = new VolumeMetrics(reports.statistics());
        Readiness kubelet =
                () ->
                        new TreeMap<>(
                                Map.of(
                                        "kubelet",
                                        String.join("; ", reports.healthProblems().get())));
        this.health = healthMetrics.observed("healthz", List.of(kubelet));
        labelled.gauge("kubelet_node_name", "Always 1; queries join on its label.", "node")
                .add(1, node.nodeName());
    }

    void count(Endpoint endpoint, String method, int status) {
        requests.increment(
                Boolean.toString(endpoint.upgrades()),
                // A client can send any method, but only known ones have a verb.
                endpoint.verb(method).isEmpty() ? "other" : method,
                endpoint.segment(),
                "readwrite",
                Integer.toString(status));
    }

    ApiReply pods() {
        return podList(pods.pods());
    }

    ApiReply runningPods() throws InterruptedException {
        return podList(RuntimePodList.of(runtime.readySandboxes(), runtime.containers(Map.of())));
    }

    private static ApiReply podList(List<Pod> pods) {
        var list =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "PodList")
                        .put("apiVersion", "v1");
        list.putObject("metadata");
        var items = list.putArray("items");
        pods.forEach(pod -> items.add(ObjectCodec.toTree(pod)));
        return new ApiReply.Full(
                200, HttpHeaders.of("Content-Type", "application/json"), Json.write(list));
    }

    ApiReply health(ApiRequest request) {
        return health.reply(request);
    }

    ApiReply healthMetrics() {
        return StatsEndpoints.text(healthMetrics);
    }

    ApiReply metrics() {
        byte[] text =
                PrometheusText.of(labelled, registry, List.of(volumes, new BuildInfo()))
                        .getBytes(UTF_8);
        return new ApiReply.Full(
                200, HttpHeaders.of("Content-Type", PrometheusText.CONTENT_TYPE), text);
    }
}
