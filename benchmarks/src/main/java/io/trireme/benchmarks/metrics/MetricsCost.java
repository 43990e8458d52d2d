package io.trireme.benchmarks.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.api.ServerVm;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The benchmark of the metrics server. Its arguments and method are in benchmarks/README.md. */
public final class MetricsCost {
    private static final String API = "/apis/metrics.k8s.io/v1beta1";
    private static final String API_SERVICE = "v1beta1.metrics.k8s.io";
    private static final Duration CLIENT_PERIOD = Duration.ofSeconds(15);
    private static final int AGE_SAMPLES = 20;

    private enum Phase {
        HOLLOW,
        KUBELETS
    }

    private record Cost(double corePercent, double heapMiB) {}

    /**
     * @param nodesMin the fewest nodes that a response had
     */
    private record Age(double secondsMax, int nodesMin) {}

    private MetricsCost() {}

    /** Prints a Markdown table, and exits with 1 if a goal is missed. */
    public static void main(String[] arguments) throws Exception {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "phases", "hollow,kubelets",
                                "nodes", "1000",
                                "pods", "2",
                                "containers", "30",
                                "settle", "45",
                                "seconds", "60"));
        System.out.println("Machine: " + Machine.describe() + "\n");
        System.out.println(
                "| nodes | CPU, of one core | heap | largest age | nodes reported | met |");
        System.out.println("|---|---|---|---|---|---|");
        System.out.println("| goal for hollow nodes | < 5 % | < 50 MiB | <= 15 s | all | |");
        boolean met = true;
        for (Phase phase : given.some("phases", Phase.class)) {
            met &= measure(phase, given);
        }
        System.exit(met ? 0 : 1);
    }

    private static boolean measure(Phase phase, Arguments given) throws Exception {
        int count = given.count("nodes");
        var root = Files.createTempDirectory(given.folder(), "trireme-metrics-");
        try (var cluster =
                        RunningCluster.upWithSettings(
                                root, 1, List.of("node-monitor-grace-period=1h"));
                var nodes = new MeasuredNodes(cluster)) {
            String service = "{\"spec\":{\"service\":{\"namespace\":\"none\",\"name\":\"none\"}}}";
            cluster.kubectl()
                    .run("patch", "apiservice", API_SERVICE, "--type=merge", "-p", service)
                    .requireSuccess();
            switch (phase) {
                case HOLLOW -> nodes.addHollow(count, given.count("pods"));
                case KUBELETS -> nodes.addKubelets(count, given.count("containers"));
            }
            ProcessHandle server = cluster.process(cluster.servers().getFirst());
            ApiClient client = nodes.connect();
            Cost idle = cost(server, given, client, List.of());
            cluster.kubectl().run("delete", "apiservice", API_SERVICE).requireSuccess();
            Cost active = cost(server, given, client, List.of("/nodes", "/pods"));
            Age age = age(client);
            double percent = active.corePercent() - idle.corePercent();
            double mebibytes = active.heapMiB() - idle.heapMiB();
            boolean met =
                    age.secondsMax() <= 15
                            && age.nodesMin() == count
                            && (phase == Phase.KUBELETS || (percent < 5 && mebibytes < 50));
            System.out.printf(
                    Locale.ROOT,
                    "| %d %s | %+.1f %% (from %.1f) | %+.1f MiB (from %.0f) | %.1f s | %d | %s |%n",
                    count,
                    phase.name().toLowerCase(Locale.ROOT),
                    percent,
                    idle.corePercent(),
                    mebibytes,
                    idle.heapMiB(),
                    age.secondsMax(),
                    age.nodesMin(),
                    met ? "yes" : "**no**");
            return met;
        }
    }

    private static Cost cost(
            ProcessHandle server, Arguments given, ApiClient client, List<String> lists)
            throws IOException, InterruptedException {
        // Attaching starts threads in the server, so it comes before the settling time.
        try (var vm = ServerVm.of(server)) {
            poll(client, lists, Duration.ofSeconds(given.count("settle")));
            Duration before = server.info().totalCpuDuration().orElseThrow();
            long start = System.nanoTime();
            poll(client, lists, Duration.ofSeconds(given.count("seconds")));
            Duration used = server.info().totalCpuDuration().orElseThrow().minus(before);
            double percent = 100.0 * used.toNanos() / (System.nanoTime() - start);
            return new Cost(percent, vm.liveHeapBytes() / (double) (1 << 20));
        }
    }

    private static void poll(ApiClient client, List<String> lists, Duration time)
            throws IOException, InterruptedException {
        long periods = Math.max(1, time.dividedBy(CLIENT_PERIOD));
        for (long i = 0; i < periods; i++) {
            Thread.sleep(time.dividedBy(periods));
            for (String list : lists) {
                items(client, list);
            }
        }
    }

    private static Age age(ApiClient client) throws IOException, InterruptedException {
        long millisMax = 0;
        int nodesMin = Integer.MAX_VALUE;
        for (int i = 0; i < AGE_SAMPLES; i++) {
            JsonNode nodes = items(client, "/nodes");
            Instant now = Instant.now();
            nodesMin = Math.min(nodesMin, nodes.size());
            for (JsonNode node : nodes) {
                Instant time = Instant.parse(node.path("timestamp").asString());
                millisMax = Math.max(millisMax, Duration.between(time, now).toMillis());
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
        return new Age(millisMax / 1000.0, nodesMin);
    }

    private static JsonNode items(ApiClient client, String list)
            throws IOException, InterruptedException {
        var response = client.call(ApiCall.get(API + list));
        if (!response.success()) {
            throw new IOException(
                    "cannot list " + list + ": " + new String(response.body(), UTF_8));
        }
        return JsonMapper.shared().readTree(response.body()).path("items");
    }
}
