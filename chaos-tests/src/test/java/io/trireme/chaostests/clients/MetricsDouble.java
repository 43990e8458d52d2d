package io.trireme.chaostests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.trireme.api.quantity.Quantity;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Stands for metrics-server and an adapter of custom metrics: a server on loopback behind
 * APIServices of the cluster. What a Deployment has to do is said by its annotations, such as
 * {@code load.test/cpu: 150m}, and shared by its running pods, which its name finds by their label
 * {@code app}.
 */
final class MetricsDouble implements AutoCloseable {
    private static final String RESOURCES = "/apis/metrics.k8s.io/v1beta1";
    private static final String CUSTOM = "/apis/custom.metrics.k8s.io/v1beta2";
    private static final Pattern RESOURCES_OF_PODS =
            Pattern.compile(RESOURCES + "/namespaces/([^/]+)/pods");
    private static final Pattern METRIC_OF_PODS =
            Pattern.compile(CUSTOM + "/namespaces/([^/]+)/pods/\\*/([^/]+)");
    private static final Pattern SELECTOR = Pattern.compile("(?:^|&)labelSelector=([^&]*)");
    private static final String LOAD = "load.test/";

    private static final String REGISTRATION =
            """
            apiVersion: v1
            kind: Service
            metadata: {name: metrics-double, namespace: kube-system}
            spec: {type: ExternalName, externalName: localhost}
            ---
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: {name: v1beta1.metrics.k8s.io}
            spec:
              {group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100,
               insecureSkipTLSVerify: true, service: {name: metrics-double, namespace: kube-system, port: PORT}}
            ---
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: {name: v1beta2.custom.metrics.k8s.io}
            spec:
              {group: custom.metrics.k8s.io, version: v1beta2, groupPriorityMinimum: 100, versionPriority: 200,
               insecureSkipTLSVerify: true, service: {name: metrics-double, namespace: kube-system, port: PORT}}
            """;

    private final RunningCluster cluster;
    private final HttpTransport transport;
    private final ApiClient client;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpsServer server;

    private MetricsDouble(RunningCluster cluster) throws IOException {
        this.cluster = cluster;
        transport =
                new HttpTransport(
                        HttpTransportConfig.of(List.of(cluster.balancer()), cluster.adminTls()));
        client = new ApiClient(transport);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        // Any certificate will do, since the APIServices ask for none that they know.
        server.setHttpsConfigurator(new HttpsConfigurator(cluster.adminTls()));
        server.setExecutor(threads);
        server.createContext("/", this::answer);
    }

    /** Starts the server, and returns when the cluster passes requests on to it. */
    static MetricsDouble open(RunningCluster cluster) throws IOException, InterruptedException {
        var opened = new MetricsDouble(cluster);
        opened.server.start();
        opened.kubectl("apply", "-f", "-");
        opened.kubectl(
                "wait",
                "--for=condition=Available",
                "--timeout=50s",
                "apiservice/v1beta1.metrics.k8s.io",
                "apiservice/v1beta2.custom.metrics.k8s.io");
        return opened;
    }

    private void kubectl(String... arguments) throws IOException, InterruptedException {
        String port = Integer.toString(server.getAddress().getPort());
        cluster.kubectl()
                .runWithInput(REGISTRATION.replace("PORT", port), arguments)
                .requireSuccess();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Optional<String> found = find(exchange.getRequestURI());
            byte[] body = found.orElse("{}").getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(found.isPresent() ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> find(URI target) throws InterruptedException {
        String path = target.getPath();
        var ofPods = RESOURCES_OF_PODS.matcher(path);
        if (ofPods.matches()) {
            return Optional.of(
                    list("PodMetricsList", target, ofPods.group(1), MetricsDouble::podMetrics));
        }
        var metric = METRIC_OF_PODS.matcher(path);
        if (metric.matches()) {
            return Optional.of(
                    list(
                            "MetricValueList",
                            target,
                            metric.group(1),
                            share -> metricValue(share, metric.group(2))));
        }
        return switch (path) {
            case RESOURCES -> Optional.of(discovery(RESOURCES, "pods", "PodMetrics"));
            case CUSTOM -> Optional.of(discovery(CUSTOM, "pods/requests", "MetricValueList"));
            case String _ -> Optional.empty();
        };
    }

    private static String discovery(String path, String resource, String kind) {
        return """
        {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "%s", "resources": [
         {"name": "%s", "singularName": "", "namespaced": true, "kind": "%s", "verbs": ["get", "list"]}]}
        """
                .formatted(path.substring("/apis/".length()), resource, kind);
    }

    /**
     * A pod's part of the work.
     *
     * @param pods how many share it
     */
    private record Share(Pod pod, Deployment deployment, int pods) {
        /** Empty if nobody said how much there is. */
        Optional<Quantity> of(String metric) {
            var annotations = deployment.getMetadata().getAnnotations();
            return Optional.ofNullable(annotations.get(LOAD + metric))
                    .map(all -> Quantity.ofMillis(Quantity.parse(all).milliValue() / pods));
        }
    }

    private String list(
            String kind, URI target, String namespace, Function<Share, Optional<String>> item)
            throws InterruptedException {
        var selector = SELECTOR.matcher(Optional.ofNullable(target.getRawQuery()).orElse(""));
        String labels = selector.find() ? URLDecoder.decode(selector.group(1), UTF_8) : "";
        String items = "";
        for (var deployment :
                client.resource(Deployment.class).list(namespace, ListOptions.labels("")).items()) {
            String own = "app=" + deployment.getMetadata().getName();
            var all = ListOptions.labels(labels.isEmpty() ? own : labels + "," + own);
            var running =
                    client.resource(Pod.class).list(namespace, all).items().stream()
                            .filter(pod -> pod.getStatus().getPhase().equals("Running"))
                            .toList();
            String more =
                    running.stream()
                            .map(pod -> item.apply(new Share(pod, deployment, running.size())))
                            .flatMap(Optional::stream)
                            .collect(joining(","));
            items += items.isEmpty() || more.isEmpty() ? more : "," + more;
        }
        String version = target.getPath().startsWith(RESOURCES) ? RESOURCES : CUSTOM;
        return "{\"kind\": \"%s\", \"apiVersion\": \"%s\", \"metadata\": {}, \"items\": [%s]}"
                .formatted(kind, version.substring("/apis/".length()), items);
    }

    private static Optional<String> podMetrics(Share share) {
        var cpu = share.of("cpu");
        var memory = share.of("memory");
        if (cpu.isEmpty() || memory.isEmpty()) {
            return Optional.empty();
        }
        var pod = share.pod();
        return Optional.of(
                """
                {"metadata": {"name": "%s", "namespace": "%s"}, "timestamp": "%s", "window": "1s",
                 "containers": [{"name": "%s", "usage": {"cpu": "%s", "memory": "%s"}}]}
                """
                        .formatted(
                                pod.getMetadata().getName(),
                                pod.getMetadata().getNamespace(),
                                now(),
                                pod.getSpec().getContainers().getFirst().getName(),
                                cpu.get(),
                                memory.get()));
    }

    private static Optional<String> metricValue(Share share, String metric) {
        var pod = share.pod().getMetadata();
        return share.of(metric)
                .map(value ->
                        """
                        {"describedObject": {"kind": "Pod", "apiVersion": "/v1", "name": "%s", "namespace": "%s"},
                         "metric": {"name": "%s"}, "timestamp": "%s", "windowSeconds": 1, "value": "%s"}
                        """
                                .formatted(
                                        pod.getName(), pod.getNamespace(), metric, now(), value));
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    /** The cluster forgets it first: an API that does not answer holds up namespaces that go. */
    @Override
    public void close() throws IOException {
        try (transport;
                threads;
                Closeable _ = () -> server.stop(0)) {
            kubectl("delete", "-f", "-");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
