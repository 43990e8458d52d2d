package io.trireme.benchmarks.informer;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.informer.SharedInformers;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/**
 * The goals of informers, in this process, over HTTPS to one of three servers: the heap that {@code
 * pods=} (50,000) take and the time until they are there, and what {@code informers=} (100) ask of
 * a server that is killed and comes back.
 */
public final class InformerCost {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int ROUNDS = 3;
    private static final double MIB = 1 << 20;
    private static final double HEAP_GOAL_MIB = 150;
    private static final double READY_GOAL_SECONDS = 5;

    private final RunningCluster cluster;
    private final String server;
    private final PrintStream out;

    private InformerCost(RunningCluster cluster, String server, PrintStream out) {
        this.cluster = cluster;
        this.server = server;
        this.out = out;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("pods", "50000", "informers", "100"));
        System.out.println("Machine: " + Machine.describe() + "\n");
        boolean met;
        try (var cluster = RunningCluster.up(3, 0)) {
            var state = cluster.awaitStatus(ClusterState::whole, LIMIT);
            var cost = new InformerCost(cluster, state.raftLeader().orElseThrow(), System.out);
            boolean resumed = cost.restart(given.count("informers"));
            met = cost.pods(given.count("pods")) && resumed;
        }
        System.exit(met ? 0 : 1);
    }

    private HttpTransport transport() throws IOException {
        var address = List.of(cluster.apiAddress(server));
        return new HttpTransport(HttpTransportConfig.of(address, cluster.adminTls()));
    }

    private boolean pods(int count) throws IOException, InterruptedException {
        boolean met = true;
        try (var transport = transport()) {
            var client = new ApiClient(transport);
            RunningPods.make(client, count);
            for (int round = 1; round <= ROUNDS; round++) {
                long before = liveHeapBytes();
                long start = System.nanoTime();
                try (var informers =
                        new SharedInformers(client, new Random(), new MetricRegistry())) {
                    var pods = informers.informer(Pod.class);
                    informers.start();
                    require(informers.awaitSynced(LIMIT), "the pods did not come");
                    double seconds = (System.nanoTime() - start) / 1e9;
                    double heap = (liveHeapBytes() - before) / MIB;
                    require(pods.list().size() == count, "pods are missing");
                    out.printf(
                            Locale.ROOT,
                            "informer of %d pods, round %d: ready after %.2f s (goal %.0f s), %.0f MiB of heap (goal %.0f MB)%n",
                            count,
                            round,
                            seconds,
                            READY_GOAL_SECONDS,
                            heap,
                            HEAP_GOAL_MIB);
                    met &= seconds <= READY_GOAL_SECONDS && heap * MIB <= HEAP_GOAL_MIB * 1e6;
                }
            }
        }
        return met;
    }

    /** Of the second collection: the first may leave what waited to be finalized. */
    private static long liveHeapBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    private boolean restart(int count) throws IOException, InterruptedException {
        var metrics = new MetricRegistry();
        var all = new ArrayList<SharedInformers>();
        try (var transport = transport()) {
            var openings = new WatchOpenings(transport);
            var client = new ApiClient(openings);
            for (int i = 0; i < count; i++) {
                var one = new SharedInformers(client, new Random(i), metrics);
                all.add(one);
                one.informer(ConfigMap.class);
                one.start();
            }
            for (var one : all) {
                require(one.awaitSynced(LIMIT), "the informers did not start");
            }
            var lists = metrics.counter("reflector_lists_total{name=\"configmaps\"}");
            long listsBefore = lists.getCount();
            cluster.kill(server);
            openings.atNanos().clear();
            cluster.restart();
            long back = System.nanoTime();
            awaitNews(client, all);
            long again = lists.getCount() - listsBefore;
            out.printf(
                    Locale.ROOT,
                    "%d informers whose server was killed and came back: %d read all again (goal 0); up to date %.1f s after it"
                            + " was ready; at most %d asked within a tenth of a second%n",
                    count,
                    again,
                    (System.nanoTime() - back) / 1e9,
                    openings.busiestTenth());
            return again == 0;
        } finally {
            all.forEach(SharedInformers::close);
        }
    }

    private static void awaitNews(ApiClient client, List<SharedInformers> all)
            throws InterruptedException {
        var news =
                client.resource(ConfigMap.class)
                        .create(
                                new ConfigMapBuilder()
                                        .withNewMetadata()
                                        .withNamespace("default")
                                        .withName("news")
                                        .endMetadata()
                                        .build());
        String revision = news.getMetadata().getResourceVersion();
        for (var one : all) {
            var informer = one.informer(ConfigMap.class);
            require(informer.awaitRevision(revision, LIMIT), "an informer does not come back");
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }
}
