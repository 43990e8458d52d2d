package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.Owners;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;

/** A rejected creation does not stop the cleanup that may free the quota for it. */
class CleanupAfterFailureTest {
    private static final String NEW_TEMPLATE =
            """
            {"spec":{"revisionHistoryLimit":0,"template":{"metadata":{"annotations":{"v":"3"}}}}}\
            """;

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void openCluster() {
        cluster.startKubelet();
        cluster.server.add(TestObjects.namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager openManager() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    @Test
    void cronJobDeletesItsHistory() {
        CronJob cronJob = cluster.server.add(TestObjects.dueCronJob("yearly"));
        Job done = TestObjects.job("done", 0, 1, 0);
        done.getMetadata()
                .setOwnerReferences(
                        List.of(Owners.controllerReference(cronJob, "batch/v1", "CronJob")));
        cluster.server.add(done);
        shop.refuse("POST", "/jobs");

        try (var _ = openManager()) {
            eventually(() -> assertEquals(List.of(), cluster.server.stored(Job.class)));
        }
    }

    @Test
    void deploymentDeletesItsHistory() throws InterruptedException {
        cluster.server.add(TestObjects.deployment("web", 1, "img:1"));
        try (var _ = openManager()) {
            eventually(() -> shop.assertComplete("web", 1));
            shop.setImage("web", "img:2");
            eventually(() -> shop.assertComplete("web", 1));
            assertEquals(2, cluster.server.stored(ReplicaSet.class).size());
            shop.refuse("POST", "/replicasets");

            shop.patch(Deployment.class, "web", NEW_TEMPLATE);

            eventually(() ->
                    assertEquals(
                            List.of(shop.onlyActiveSet()),
                            cluster.server.stored(ReplicaSet.class)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/controllerrevisions", "/pods"})
    void daemonSetDeletesItsHistory(String rejected) throws InterruptedException {
        cluster.server.add(DaemonSetControllerTest.agent());
        try (var _ = openManager()) {
            eventually(() -> assertEquals(1, revisions().size()));
            String first = revisions().getFirst();
            shop.refuse("POST", rejected);
            if (rejected.equals("/pods")) {
                cluster.server.add(TestObjects.node("a"));
                eventually(() -> assertFalse(shop.messages("FailedCreate").isEmpty()));
            }

            shop.patch(DaemonSet.class, "agent", NEW_TEMPLATE);

            eventually(() -> assertFalse(revisions().contains(first)));
        }
    }

    private List<String> revisions() {
        return cluster.server.stored(ControllerRevision.class).stream()
                .map(one -> one.getMetadata().getName())
                .toList();
    }

    @Test
    void parallelStatefulSetDeletesItsSurplusPods() throws InterruptedException {
        StatefulSet set = StatefulSetControllerTest.statefulSet("db", 2, "img:1");
        set.getSpec().setPodManagementPolicy("Parallel");
        cluster.server.add(set);
        try (var _ = openManager()) {
            eventually(
                    () -> assertEquals(2, shop.pods().stream().filter(PodStates::ready).count()));
            shop.refuse("POST", "/pods");

            shop.patch(StatefulSet.class, "db", "{\"spec\":{\"ordinals\":{\"start\":5}}}");

            eventually(() -> assertEquals(List.of(), shop.pods()));
        }
    }

    @Test
    void emptyNamespaceGoesThoughItsStatusIsRejected() throws InterruptedException {
        shop.refuse("PUT", "/namespaces/shop/status");
        try (var _ = openManager()) {
            shop.deleteNamespace("shop");

            eventually(() -> assertEquals(Optional.empty(), cluster.find(Namespace.class, "shop")));
        }
    }
}
