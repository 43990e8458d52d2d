package io.trireme.benchmarks;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ResourceClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** How long it takes until all that a deleted object owned is gone. */
final class GarbageCollection {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String NAMESPACE = "default";
    private static final int WRITERS = 64;

    private final ResourceClient<ConfigMap> configMaps;

    private GarbageCollection(ApiClient client) {
        configMaps = client.resource(ConfigMap.class);
    }

    /**
     * Makes an object that owns others, deletes it, and waits; answers the seconds of the latter.
     */
    static double measure(RunningCluster cluster, int dependents)
            throws IOException, InterruptedException, ExecutionException {
        var config = HttpTransportConfig.of(List.of(cluster.balancer()), cluster.adminTls());
        try (var transport = new HttpTransport(config)) {
            return new GarbageCollection(new ApiClient(transport)).run(dependents);
        }
    }

    private double run(int dependents) throws InterruptedException, ExecutionException {
        ConfigMap owner = configMaps.create(named("owner").build());
        createDependents(owner, dependents);
        long start = System.nanoTime();
        configMaps.delete(
                NAMESPACE, "owner", DeleteOptions.DEFAULT.withPropagationPolicy("Background"));
        while (!configMaps
                .list(NAMESPACE, ListOptions.labels("owned=yes").withPage(1, ""))
                .items()
                .isEmpty()) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new AssertionError("dependents are left after " + LIMIT);
            }
            Thread.sleep(POLL);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private void createDependents(ConfigMap owner, int count)
            throws InterruptedException, ExecutionException {
        var slots = new Semaphore(WRITERS);
        var created = new ArrayList<Future<ConfigMap>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < count; i++) {
                var dependent =
                        named("dependent-" + i)
                                .editMetadata()
                                .addToLabels("owned", "yes")
                                .addNewOwnerReference()
                                .withApiVersion("v1")
                                .withKind("ConfigMap")
                                .withName("owner")
                                .withUid(owner.getMetadata().getUid())
                                .endOwnerReference()
                                .endMetadata()
                                .build();
                slots.acquire();
                created.add(
                        threads.submit(() -> {
                            try {
                                return configMaps.create(dependent);
                            } finally {
                                slots.release();
                            }
                        }));
            }
        }
        for (var one : created) {
            one.get();
        }
    }

    private static ConfigMapBuilder named(String name) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace(NAMESPACE)
                .withName(name)
                .endMetadata();
    }
}
