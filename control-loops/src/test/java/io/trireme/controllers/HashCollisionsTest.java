package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.workload.PodTemplateHash;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The name that follows from a template's hash is taken. */
class HashCollisionsTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void openCluster() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager openManager() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    @Test
    void deploymentCountsTheCollisionAndTakesAnotherName() {
        Deployment web = cluster.server.add(deployment("web", 1, "img:1"));
        PodTemplateSpec template = web.getSpec().getTemplate();
        var other = deployment("other", 0, "img:2").getSpec();
        String taken = "web-" + PodTemplateHash.of(template, null);
        cluster.server.add(
                new ReplicaSetBuilder()
                        .withMetadata(stranger(taken))
                        .withNewSpec()
                        .withReplicas(0)
                        .withSelector(other.getSelector())
                        .withTemplate(other.getTemplate())
                        .endSpec()
                        .build());
        try (var _ = openManager()) {
            eventually(() -> shop.assertComplete("web", 1));

            assertEquals(
                    1,
                    cluster.find(Deployment.class, "web")
                            .orElseThrow()
                            .getStatus()
                            .getCollisionCount());
            assertEquals(
                    "web-" + PodTemplateHash.of(template, 1),
                    shop.onlyActiveSet().getMetadata().getName());
            ReplicaSet untouched = cluster.find(ReplicaSet.class, taken).orElseThrow();
            assertEquals(List.of(), untouched.getMetadata().getOwnerReferences());
            assertEquals(other.getTemplate(), untouched.getSpec().getTemplate());
        }
    }

    /** The count outlives the step that found it. StatefulSets keep theirs by the same code. */
    @Test
    void daemonSetCountsEachCollisionAndTakesAnotherName() {
        cluster.server.add(TestObjects.node("a"));
        PodTemplateSpec template =
                cluster.server.add(DaemonSetControllerTest.agent()).getSpec().getTemplate();
        for (String hash :
                List.of(PodTemplateHash.of(template, null), PodTemplateHash.of(template, 1))) {
            cluster.server.add(
                    new ControllerRevisionBuilder()
                            .withMetadata(stranger("agent-" + hash))
                            .withRevision(1L)
                            .build());
        }
        shop.refuse("PUT", "/daemonsets/agent/status");
        try (var _ = openManager()) {
            eventually(() ->
                    assertTrue(
                            shop.calls(
                                            "PUT",
                                            "/apis/apps/v1/namespaces/shop/daemonsets/agent/status")
                                    > 1));
            cluster.server.clearInterceptors();

            eventually(() -> assertEquals(1, agent().getStatus().getNumberAvailable()));

            String hash = PodTemplateHash.of(template, 2);
            assertEquals(2, agent().getStatus().getCollisionCount());
            assertEquals(
                    List.of("agent-" + hash),
                    cluster.server.stored(ControllerRevision.class).stream()
                            .map(ControllerRevision::getMetadata)
                            .filter(one -> !one.getOwnerReferences().isEmpty())
                            .map(ObjectMeta::getName)
                            .toList());
            assertEquals(
                    hash,
                    shop.pods()
                            .getFirst()
                            .getMetadata()
                            .getLabels()
                            .get("controller-revision-hash"));
        }
    }

    @Test
    void replicaSetOfAnEarlierTryIsNoCollision() {
        makeFirstCreationComeTwice("/replicasets", ReplicaSet.class);
        cluster.server.add(deployment("web", 1, "img:1"));
        try (var _ = openManager()) {
            eventually(() -> shop.assertComplete("web", 1));

            assertNull(
                    cluster.find(Deployment.class, "web")
                            .orElseThrow()
                            .getStatus()
                            .getCollisionCount());
            assertEquals(1, shop.created("/apis/apps/v1/namespaces/shop/replicasets"));
        }
    }

    @Test
    void revisionOfAnEarlierTryIsNoCollision() {
        makeFirstCreationComeTwice("/controllerrevisions", ControllerRevision.class);
        cluster.server.add(TestObjects.node("a"));
        cluster.server.add(DaemonSetControllerTest.agent());
        try (var _ = openManager()) {
            eventually(() -> assertEquals(1, agent().getStatus().getNumberAvailable()));

            assertNull(agent().getStatus().getCollisionCount());
            assertEquals(1, shop.created("/apis/apps/v1/namespaces/shop/controllerrevisions"));
        }
    }

    /** As when a write whose answer was lost is applied just before its repetition. */
    private void makeFirstCreationComeTwice(String collection, Class<? extends HasMetadata> type) {
        var done = new AtomicBoolean();
        cluster.server.intercept(call -> {
            if (call.method().equals("POST")
                    && call.pathAndQuery().endsWith(collection)
                    && !done.getAndSet(true)) {
                cluster.server.add(ObjectCodec.read(call.body(), type));
            }
        });
    }

    private DaemonSet agent() {
        return cluster.find(DaemonSet.class, "agent").orElseThrow();
    }

    private static ObjectMeta stranger(String name) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withNamespace("shop")
                .addToLabels("app", "other")
                .build();
    }
}
