package io.trireme.server.scenarios;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ResourceClient;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** The API server charges a quota while the controller gives back what deletions free. */
final class QuotaRaceTest {
    private static final String NAMESPACE = "race";
    private static final int LIMIT = 3;
    private static final int WRITERS = 6;
    private static final int PODS_OF_A_WRITER = 5;
    private static final Duration TIME = Duration.ofSeconds(60);

    /** Pods that surely exist. */
    private final AtomicInteger alive = new AtomicInteger();

    @Test
    void quotaIsNeverExceededAndAllOfItComesBack(@TempDir Path pki) throws Exception {
        ClusterPki.openOrCreate(pki, Instant.now());
        try (var cluster = ScenarioCluster.withoutNodes(pki, new TreeSet<>())) {
            cluster.createNamespace(NAMESPACE);
            ResourceClient<ResourceQuota> quotas = cluster.admin().resource(ResourceQuota.class);
            ResourceQuota _ =
                    quotas.create(
                            new ResourceQuotaBuilder()
                                    .withNewMetadata()
                                    .withName("q")
                                    .withNamespace(NAMESPACE)
                                    .endMetadata()
                                    .withNewSpec()
                                    .addToHard("pods", new Quantity("" + LIMIT))
                                    .endSpec()
                                    .build());
            awaitUsed(quotas, "0");
            List<Callable<Void>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                String name = "p" + i;
                writers.add(() -> comeAndGo(cluster.admin().resource(Pod.class), name));
            }
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (var writer : threads.invokeAll(writers)) {
                    writer.get();
                }
            }
            awaitUsed(quotas, "0");
        }
    }

    /** Together they make ten times what the quota allows at once. */
    private Void comeAndGo(ResourceClient<Pod> pods, String name) throws InterruptedException {
        for (int made = 0; made < PODS_OF_A_WRITER; made++) {
            await().atMost(TIME).until(() -> create(pods, name));
            int now = alive.incrementAndGet();
            assertTrue(now <= LIMIT, () -> now + " pods under a quota of " + LIMIT);
            alive.decrementAndGet();
            pods.delete(NAMESPACE, name, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        }
        return null;
    }

    /** Whether the quota had room. */
    private static boolean create(ResourceClient<Pod> pods, String name)
            throws InterruptedException {
        try {
            Pod _ = pods.create(pod(name));
            return true;
        } catch (ApiClientException e) {
            assertTrue(e.getMessage().contains("exceeded quota: q"), e.getMessage());
            return false;
        }
    }

    private static void awaitUsed(ResourceClient<ResourceQuota> quotas, String pods) {
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertEquals(
                                new Quantity(pods),
                                quotas.require(NAMESPACE, "q").getStatus().getUsed().get("pods")));
    }

    private static Pod pod(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(NAMESPACE)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withImage("i")
                .endContainer()
                .endSpec()
                .build();
    }
}
