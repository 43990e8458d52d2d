package io.trireme.benchmarks;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.chaostests.cluster.ControllerCalls;
import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Many Deployments made at once, the end of their namespace, and a large Job, on hollow nodes. */
final class Workloads {
    static final int PODS_PER_DEPLOYMENT = 30;

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String NAMESPACE = "crowd";
    private static final String IMAGE = "example.test/main:1";
    private static final int PARALLELISM = 100;

    private final RunningCluster cluster;
    private final ApiClient client;

    private Workloads(RunningCluster cluster, ApiClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /** Something that is asked again until it holds. */
    private interface Condition {
        boolean holds() throws InterruptedException;
    }

    static List<Measurement> deployments(RunningCluster cluster, int count)
            throws IOException, InterruptedException {
        try (var transport = transport(cluster)) {
            return new Workloads(cluster, new ApiClient(transport)).deployments(count);
        }
    }

    static List<Measurement> job(RunningCluster cluster, int completions)
            throws IOException, InterruptedException {
        try (var transport = transport(cluster)) {
            return new Workloads(cluster, new ApiClient(transport)).job(completions);
        }
    }

    private static HttpTransport transport(RunningCluster cluster) throws IOException {
        return new HttpTransport(
                HttpTransportConfig.of(List.of(cluster.balancer()), cluster.adminTls()));
    }

    private List<Measurement> deployments(int count) throws IOException, InterruptedException {
        apply(Manifests.namespace(NAMESPACE));
        String manifests =
                IntStream.range(0, count)
                        .mapToObj(i -> Manifests.deployment("d" + i, PODS_PER_DEPLOYMENT, IMAGE, 0))
                        .collect(Collectors.joining("---\n"));
        long start = System.nanoTime();
        apply(manifests);
        double ready = secondsUntil(start, () -> readyDeployments() == count);
        start = System.nanoTime();
        client.resource(Namespace.class).delete("", NAMESPACE, DeleteOptions.DEFAULT);
        double gone = secondsUntil(start, () -> !isThere());
        String what = count + " Deployments of " + PODS_PER_DEPLOYMENT + " pods";
        return List.of(
                new Measurement(what + ", all Ready", "s", 60, List.of(ready)),
                new Measurement("their namespace is gone", "s", 60, List.of(gone)));
    }

    private long readyDeployments() throws InterruptedException {
        return client.resource(Deployment.class).list(NAMESPACE, ListOptions.ALL).items().stream()
                .map(one -> one.getStatus().getReadyReplicas())
                .filter(ready -> ready != null && ready == PODS_PER_DEPLOYMENT)
                .count();
    }

    private boolean isThere() throws InterruptedException {
        return client.resource(Namespace.class)
                .find(ObjectKey.clusterScoped(NAMESPACE))
                .isPresent();
    }

    private List<Measurement> job(int completions) throws IOException, InterruptedException {
        apply(Manifests.namespace(NAMESPACE));
        long writes = jobWrites();
        Duration processorTime = processorTime();
        long start = System.nanoTime();
        apply(jobManifest(completions));
        double complete = secondsUntil(start, this::isJobComplete);
        double millis = processorTime().minus(processorTime).toNanos() / 1e6;
        double writesPerPod = (double) (jobWrites() - writes) / completions;
        String what = "Job of " + completions + " pods, " + PARALLELISM + " at once";
        return List.of(
                new Measurement(what + ", complete", "s", LIMIT.toSeconds(), List.of(complete)),
                new Measurement(
                        "writes of the Job controller for each", "", 4.05, List.of(writesPerPod)),
                new Measurement(
                        "processor time of all servers for each",
                        "ms",
                        100,
                        List.of(millis / completions)));
    }

    private static String jobManifest(int completions) {
        return """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: many, namespace: %s}
        spec:
          completions: %d
          parallelism: %d
          template:
            metadata: {annotations: {hollow.trireme.io/run-ms: "1000"}}
            spec:
              restartPolicy: Never
              containers: [{name: main, image: "%s"}]
        """
                .formatted(NAMESPACE, completions, PARALLELISM, IMAGE);
    }

    private boolean isJobComplete() throws InterruptedException {
        var status = client.resource(Job.class).require(NAMESPACE, "many").getStatus();
        return status != null && status.getCompletionTime() != null;
    }

    private long jobWrites() throws IOException, InterruptedException {
        return ControllerCalls.writes(cluster).getOrDefault("job-controller", 0L);
    }

    private Duration processorTime() throws IOException {
        var sum = Duration.ZERO;
        for (String server : cluster.servers()) {
            sum = sum.plus(cluster.process(server).info().totalCpuDuration().orElseThrow());
        }
        return sum;
    }

    private void apply(String manifests) throws IOException, InterruptedException {
        cluster.kubectl()
                .runWithInput(manifests, "create", "--namespace=" + NAMESPACE, "-f", "-")
                .requireSuccess();
    }

    private static double secondsUntil(long startNanos, Condition condition)
            throws InterruptedException {
        while (!condition.holds()) {
            if (System.nanoTime() - startNanos > LIMIT.toNanos()) {
                throw new AssertionError("it takes longer than " + LIMIT);
            }
            Thread.sleep(POLL);
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
