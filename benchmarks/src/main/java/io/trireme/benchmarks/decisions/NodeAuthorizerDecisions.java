package io.trireme.benchmarks.decisions;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.RegistryConfig;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.store.Bytes;
import io.trireme.store.Operation;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.InMemoryStore;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Measures a node's request for a Secret in two clusters, one with ten times the pods and nodes of
 * the other. Each node has 30 pods of one namespace, and each ten pods share a Secret. The same 500
 * nodes ask in both clusters.
 */
public final class NodeAuthorizerDecisions {
    private static final int PODS_PER_NODE = 30;
    private static final int SMALL = 15_000;
    private static final int LARGE = 150_000;
    private static final int DECISIONS = 30_000;
    private static final int WARMUP_ROUNDS = 3;
    private static final double GROWTH_MAX = 1.5;

    private NodeAuthorizerDecisions() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int rounds = Arguments.parse(args, Map.of("rounds", "9")).count("rounds");
        System.out.println(Machine.describe());
        System.out.printf(
                "| decision | CPU µs at %,d pods | at %,d pods | ratio | goal |%n|---|---|---|---|---|%n",
                SMALL, LARGE);
        boolean met;
        try (var smallStore = new InMemoryStore();
                var largeStore = new InMemoryStore();
                var small = open(smallStore, SMALL);
                var large = open(largeStore, LARGE)) {
            met = compare(small, large, true, rounds);
            met &= compare(small, large, false, rounds);
        }
        System.exit(met ? 0 : 1);
    }

    /** Alternates between the clusters, so that both meet the same compiler and the same load. */
    private static boolean compare(
            ResourceApi small, ResourceApi large, boolean allowed, int rounds) {
        var smallRequests = requests(SMALL, allowed);
        var largeRequests = requests(LARGE, allowed);
        double[] few = new double[WARMUP_ROUNDS + rounds];
        double[] many = new double[WARMUP_ROUNDS + rounds];
        for (int round = 0; round < few.length; round++) {
            few[round] = cpuMicros(small.authorizer(), smallRequests, allowed);
            many[round] = cpuMicros(large.authorizer(), largeRequests, allowed);
        }
        double ratio = median(many) / median(few);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f | %.1f | %.2f | %.1f: %s |%n",
                allowed ? "allowed" : "not allowed",
                median(few),
                median(many),
                ratio,
                GROWTH_MAX,
                ratio <= GROWTH_MAX ? "met" : "missed");
        return ratio <= GROWTH_MAX;
    }

    private static double median(double[] rounds) {
        double[] sorted = Arrays.stream(rounds).skip(WARMUP_ROUNDS).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private static double cpuMicros(
            Authorizer authorizer, List<Attributes> requests, boolean allowed) {
        var threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        for (var request : requests) {
            if (authorizer.decide(request).allowed() != allowed) {
                throw new IllegalStateException("wrong decision for " + request);
            }
        }
        return (threads.getCurrentThreadCpuTime() - start) / 1e3 / requests.size();
    }

    private static List<Attributes> requests(int pods, boolean allowed) {
        var random = new Random(1);
        int nodes = pods / PODS_PER_NODE;
        return IntStream.range(0, DECISIONS)
                .mapToObj(_ -> {
                    int node = random.nextInt(SMALL / PODS_PER_NODE) * (pods / SMALL);
                    int pod = node + nodes * random.nextInt(PODS_PER_NODE);
                    var user = User.of("system:node:node-" + node, User.NODES);
                    String secret = allowed ? "secret-" + pod / 10 : "other";
                    return new Attributes(
                            user, "get", true, "default", "", "secrets", "", secret, "");
                })
                .toList();
    }

    private static ResourceApi open(Store store, int pods) throws InterruptedException {
        int batch = 1_000;
        for (int first = 0; first < pods; first += batch) {
            var puts =
                    IntStream.range(first, first + batch)
                            .mapToObj(pod -> put(pod, pod % (pods / PODS_PER_NODE)))
                            .toList();
            TransactionOutcome _ = store.commit(new Transaction(List.of(), puts, List.of()));
        }
        var api =
                ResourceApi.open(
                        RegistryConfig.defaults(),
                        store,
                        BuiltInKinds.definitions(),
                        SchemaCatalog.builtIn(),
                        InstantSource.system(),
                        new Random(1),
                        new MetricRegistry());
        while (!api.readiness().checks().values().stream().allMatch(String::isEmpty)) {
            if (api.fault().isDone()) {
                throw new IllegalStateException("the watch cache stopped", api.fault().join());
            }
            Thread.sleep(100);
        }
        return api;
    }

    private static Operation put(int pod, int node) {
        String json =
                """
                {"kind":"Pod","apiVersion":"v1","metadata":{"name":"pod-%d","namespace":"default","uid":"%d"},\
                "spec":{"volumes":[{"name":"s","secret":{"secretName":"secret-%d"}}],\
                "containers":[{"name":"c","image":"i"}],"serviceAccountName":"default","nodeName":"node-%d"}}\
                """
                        .formatted(pod, pod, pod / 10, node);
        return new Operation.Put(
                Bytes.utf8("/registry/core/pods/default/pod-" + pod), Bytes.utf8(json));
    }
}
