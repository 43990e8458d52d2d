package io.trireme.controllers.resourcequota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.trireme.api.quota.Recount;
import io.trireme.api.quota.RelatedObjects;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.cache.MetadataCaches;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

class CountedObjectsTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers = new SharedInformers(client, new Random(1), metrics);
    private final Informer<Pod> pods = informers.informer(Pod.class);
    private final AtomicInteger reads = new AtomicInteger();
    private final CountedObjects objects =
            new CountedObjects(
                    Map.of(QuotaWaker.PODS, pods),
                    new MetadataCaches(client, informers, new Random(1), metrics),
                    one -> {
                        reads.incrementAndGet();
                        return (ObjectNode) ObjectCodec.toTree(one);
                    });

    @AfterEach
    void close() {
        informers.close();
        server.close();
    }

    @Test
    void podIsReadOncePerChangeOfItAndOfTheLimits() throws InterruptedException {
        server.add(pod("a", "100m"));
        Pod b = server.add(pod("b", "200m"));
        informers.start();
        assertTrue(informers.awaitSynced(Duration.ofSeconds(10)));

        assertEquals("{requests.cpu=300m}", used(quota("requests.cpu")));
        assertEquals("{requests.cpu=300m}", used(quota("requests.cpu")));
        assertEquals(2, reads.get());

        b.setStatus(
                new PodBuilder()
                        .withNewStatus()
                        .withPhase("Failed")
                        .endStatus()
                        .build()
                        .getStatus());
        Pod ended = client.resource(Pod.class).updateStatus(b);
        assertTrue(
                pods.awaitRevision(
                        ended.getMetadata().getResourceVersion(), Duration.ofSeconds(10)));
        assertEquals("{requests.cpu=100m}", used(quota("requests.cpu")));
        assertEquals(3, reads.get());

        assertEquals("{pods=1}", used(quota("pods")));
        assertEquals(5, reads.get());
    }

    private String used(ResourceQuota quota) {
        var recount = Recount.of((ObjectNode) ObjectCodec.toTree(quota), RelatedObjects.NONE);
        var now = InstantSource.system().instant();
        return recount.used(objects.uses(quota, recount, Set.of(QuotaWaker.PODS), now)).toString();
    }

    private static ResourceQuota quota(String limit) {
        return new ResourceQuotaBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("q")
                .endMetadata()
                .withNewSpec()
                .withHard(Map.of(limit, new Quantity("9")))
                .endSpec()
                .build();
    }

    private static Pod pod(String name, String cpu) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("c")
                .withNewResources()
                .addToRequests("cpu", new Quantity(cpu))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
    }
}
