package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.owned;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class DeletionControllersTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void deletedDeploymentTakesItsReplicaSetAndPodsAlong() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(deployment("web", 3, "img:1"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> shop.assertComplete("web", 3));

            cluster.client.resource(Deployment.class).delete("shop", "web", DeleteOptions.DEFAULT);

            eventually(() -> {
                assertEquals(List.of(), cluster.server.stored(ReplicaSet.class));
                assertEquals(List.of(), shop.pods());
            });
        }
    }

    @Test
    void foregroundDeletionWaitsForDependentsAndOrphaningFreesThem() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        ConfigMap owner = cluster.server.add(configMap("owner", List.of()));
        cluster.server.add(owned(configMap("child", List.of("example.com/hold")), owner, true));
        ConfigMap other = cluster.server.add(configMap("other", List.of()));
        cluster.server.add(owned(configMap("freed", List.of()), other, true));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() ->
                    assertTrue(cluster.find(ConfigMap.class, "kube-root-ca.crt").isPresent()));
            shop.finalizeAndDelete("owner", "foregroundDeletion");
            shop.finalizeAndDelete("other", "orphan");

            eventually(() -> {
                assertTrue(
                        cluster.find(ConfigMap.class, "child")
                                        .orElseThrow()
                                        .getMetadata()
                                        .getDeletionTimestamp()
                                != null);
                assertTrue(cluster.find(ConfigMap.class, "other").isEmpty());
            });
            assertEquals(
                    List.of(),
                    cluster.find(ConfigMap.class, "freed")
                            .orElseThrow()
                            .getMetadata()
                            .getOwnerReferences());
            assertTrue(cluster.find(ConfigMap.class, "owner").isPresent());

            shop.release("child");

            eventually(() -> {
                assertTrue(cluster.find(ConfigMap.class, "child").isEmpty());
                assertTrue(cluster.find(ConfigMap.class, "owner").isEmpty());
                assertTrue(cluster.find(ConfigMap.class, "freed").isPresent());
            });
        }
    }

    @Test
    void ownersInACircleGoWhenOneIsDeletedInTheForeground() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        ConfigMap first = cluster.server.add(configMap("first", List.of()));
        ConfigMap second = cluster.server.add(owned(configMap("second", List.of()), first, true));
        cluster.client.resource(ConfigMap.class).update(owned(first, second, true));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            shop.finalizeAndDelete("first", "foregroundDeletion");

            eventually(() -> {
                assertTrue(cluster.find(ConfigMap.class, "first").isEmpty());
                assertTrue(cluster.find(ConfigMap.class, "second").isEmpty());
            });
        }
    }

    @Test
    void dependentOfAnOwnerInAnotherNamespaceGoesAndAnEventSaysWhy() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(namespace("far"));
        var elsewhere =
                new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace("far")
                        .withName("owner")
                        .endMetadata()
                        .build();
        ConfigMap owner = cluster.server.add(elsewhere);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            cluster.client
                    .resource(ConfigMap.class)
                    .create(owned(configMap("child", List.of()), owner, false));

            eventually(() -> {
                assertTrue(cluster.find(ConfigMap.class, "child").isEmpty());
                assertEquals(
                        List.of(
                                "ownerRef [v1/ConfigMap, namespace: shop, name: owner, uid: "
                                        + owner.getMetadata().getUid()
                                        + "] does not exist in namespace \"shop\""),
                        cluster.server.stored(Event.class).stream()
                                .filter(one -> one.getReason().equals("OwnerRefInvalidNamespace"))
                                .map(Event::getMessage)
                                .toList());
            });
        }
    }

    @Test
    void namespaceGetsItsObjectsAndIsDrainedWhenDeleted() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(deployment("web", 2, "img:1"));
        cluster.server.add(configMap("held", List.of("example.com/hold")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                shop.assertComplete("web", 2);
                assertTrue(cluster.find(ServiceAccount.class, "default").isPresent());
                assertEquals(
                        Map.of("ca.crt", "PEM"),
                        cluster.find(ConfigMap.class, "kube-root-ca.crt").orElseThrow().getData());
            });

            shop.deleteNamespace("shop");

            eventually(() -> {
                assertEquals(List.of(), shop.pods());
                assertEquals(List.of(), cluster.server.stored(Deployment.class));
                assertEquals(
                        "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
                        shop.namespaceCondition("NamespaceFinalizersRemaining"));
                assertEquals(
                        "Some resources are remaining: configmaps. has 1 resource instances",
                        shop.namespaceCondition("NamespaceContentRemaining"));
            });
            shop.release("held");

            eventually(() -> assertTrue(cluster.find(Namespace.class, "shop").isEmpty()));
        }
    }

    @Test
    void nothingElseOfANamespaceGoesWhileItsPodsCannotBeDeleted() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(TestObjects.podOn(FakeCluster.NODE, "web", 0));
        cluster.server.add(configMap("used", List.of()));
        cluster.server.intercept(call -> {
            if (call.method().equals("DELETE") && call.pathAndQuery().contains("/pods")) {
                throw new ApiClientException(
                        new ApiStatus(403, "Forbidden", "denied", Optional.empty()));
            }
        });
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            shop.deleteNamespace("shop");

            eventually(() ->
                    assertTrue(
                            shop.namespaceCondition("NamespaceDeletionContentFailure")
                                    .contains("denied")));
            assertTrue(cluster.find(ConfigMap.class, "used").isPresent());
        }
    }

    @Test
    void podsThatEndWithTheirNamespaceAreNotReplaced() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        Deployment web = deployment("web", 30, "img:1");
        web.getSpec().getTemplate().getMetadata().setFinalizers(List.of("example.com/hold"));
        cluster.server.add(web);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals(30, shop.pods().size()));

            shop.deleteNamespace("shop");
            eventually(() -> assertTrue(shop.pods().stream().allMatch(PodStates::terminating)));
            for (Pod pod : shop.pods()) {
                shop.patch(
                        Pod.class,
                        pod.getMetadata().getName(),
                        "{\"metadata\":{\"finalizers\":null}}");
            }

            eventually(() -> assertTrue(cluster.find(Namespace.class, "shop").isEmpty()));
            // The cache of pods may be ahead of that of namespaces for a moment.
            String pods = "/api/v1/namespaces/shop/pods";
            long refused = shop.created(pods) - 30;
            assertTrue(refused <= 10, () -> refused + " creations were refused");
            assertEquals(1, shop.calls("DELETE", pods), "all were asked to go once");
        }
    }

    @Test
    void whileSomethingHoldsANamespaceNothingElseIsLookedAt() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(configMap("held", List.of("example.com/hold")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            shop.deleteNamespace("shop");

            // Only a change of what holds it causes another pass.
            var changes = new AtomicInteger();
            eventually(() -> {
                shop.patch(
                        ConfigMap.class,
                        "held",
                        "{\"metadata\":{\"finalizers\":[\"example.com/hold-%d\"]}}"
                                .formatted(changes.incrementAndGet()));
                assertEquals(List.of("pods", "configmaps"), listedInTheLastPass());
            });

            shop.release("held");
            eventually(() -> assertTrue(cluster.find(Namespace.class, "shop").isEmpty()));
        }
    }

    /** Each pass begins with the namespace itself. */
    private List<String> listedInTheLastPass() {
        String namespace = "/api/v1/namespaces/shop";
        List<String> reads =
                cluster.server.calls().stream()
                        .filter(call -> call.method().equals("GET"))
                        .map(call -> call.pathAndQuery().split("\\?", 2)[0])
                        .toList();
        return reads.subList(reads.lastIndexOf(namespace) + 1, reads.size()).stream()
                .filter(path -> path.contains("/namespaces/shop/"))
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }

    @Test
    void newLeaderMakesNoPassOverAHeldNamespaceUntilItIsReleased() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(configMap("held", List.of("example.com/nobody")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            shop.deleteNamespace("shop");
            eventually(() ->
                    assertTrue(
                            shop.namespaceCondition("NamespaceContentRemaining")
                                    .contains("configmaps")));
        }

        try (var next = cluster.openManager(ControllerManagerConfig.of("b", "PEM"))) {
            eventually(() -> assertTrue(next.leadership().leading()));
            // Its caches are cold at first, which may cost a pass.
            cluster.awaitNoWrites();
            long passes = passes();
            await().during(Duration.ofSeconds(3))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> passes() <= passes + 1);

            shop.release("held");

            eventually(() -> assertTrue(cluster.find(Namespace.class, "shop").isEmpty()));
        }
    }

    private long passes() {
        return shop.calls("GET", "/api/v1/namespaces/shop");
    }

    @Test
    void foregroundDeletionQueuesEachDependentOnlyAFewTimes() throws InterruptedException {
        int count = 200;
        cluster.server.add(namespace("shop"));
        ConfigMap owner = cluster.server.add(configMap("owner", List.of()));
        for (int i = 0; i < count; i++) {
            cluster.server.add(owned(configMap("c" + i, List.of("example.com/hold")), owner, true));
        }
        try (var collector = new RunningCollector(cluster, System::nanoTime)) {
            shop.finalizeAndDelete("owner", "foregroundDeletion");
            eventually(() ->
                    assertTrue(
                            cluster.server.stored(ConfigMap.class).stream()
                                    .allMatch(one ->
                                            one.getMetadata().getDeletionTimestamp() != null)));
            var adds =
                    collector
                            .metrics
                            .getCounters((name, _) -> name.startsWith("workqueue_adds_total"))
                            .values();
            long before = adds.stream().mapToLong(Counter::getCount).sum();

            for (int i = 0; i < count; i++) {
                assertTrue(cluster.find(ConfigMap.class, "owner").isPresent());
                shop.release("c" + i);
            }

            eventually(() -> assertEquals(List.of(), cluster.server.stored(ConfigMap.class)));
            long queued = adds.stream().mapToLong(Counter::getCount).sum() - before;
            assertTrue(queued > 0 && queued < 5L * count, queued + " items");
        }
    }
}
