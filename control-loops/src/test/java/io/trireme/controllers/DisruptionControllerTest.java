package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ResourceType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

class DisruptionControllerTest {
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

    @Test
    void budgetFollowsItsPodsThroughAnEviction() throws InterruptedException {
        cluster.server.add(deployment("web", 3, "img:1"));
        cluster.server.add(budget("pdb", "web", null, new IntOrString("30%")));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertStatus("pdb", 3, 2, 3, 1));
            String victim = shop.pods().getFirst().getMetadata().getName();

            // What the API server writes before it deletes the pod.
            PodDisruptionBudgetStatus status = status("pdb");
            status.setDisruptionsAllowed(0);
            status.setDisruptedPods(Map.of(victim, Instant.now().toString()));
            writeStatus("pdb", status);

            eventually(() -> assertStatus("pdb", 3, 2, 2, 0));
            cluster.client.resource(Pod.class).delete("shop", victim, DeleteOptions.DEFAULT);
            eventually(() -> {
                assertStatus("pdb", 3, 2, 3, 1);
                assertEquals(Map.of(), status("pdb").getDisruptedPods());
            });
        }
    }

    @Test
    void budgetFollowsAScaleThatChangesNoPod() throws InterruptedException {
        cluster.server.add(deployment("web", 3, "img:1"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> shop.assertComplete("web", 3));
        }
        var noNewPods = new TreeSet<>(List.of("deployment-controller"));
        try (var _ =
                cluster.openManager(
                        ControllerManagerConfig.of("a", "PEM").withDisabled(noNewPods))) {
            cluster.server.add(budget("pdb", "web", null, new IntOrString(1)));
            eventually(() -> assertStatus("pdb", 3, 2, 3, 1));
            var deployments = cluster.client.resource(Deployment.class);
            Deployment web = cluster.find(Deployment.class, "web").orElseThrow();
            web.getSpec().setReplicas(4);

            Deployment _ = deployments.update(web);

            eventually(() -> assertStatus("pdb", 4, 3, 3, 0));
        }
    }

    @Test
    void evictionThatWasAnnouncedAndNeverCameIsToldAndGivenBack() throws InterruptedException {
        cluster.server.add(deployment("web", 3, "img:1"));
        cluster.server.add(budget("pdb", "web", null, new IntOrString(1)));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertStatus("pdb", 3, 2, 3, 1));
            String spared = shop.pods().getFirst().getMetadata().getName();
            PodDisruptionBudgetStatus status = status("pdb");
            status.setDisruptionsAllowed(0);
            status.setDisruptedPods(
                    Map.of(spared, Instant.now().minus(Duration.ofMinutes(3)).toString()));

            writeStatus("pdb", status);

            shop.awaitWarning(
                    "NotDeleted",
                    "Pod/" + spared,
                    "Pod was expected by PDB shop/pdb to be deleted but it wasn't");
            eventually(() -> assertStatus("pdb", 3, 2, 3, 1));
            assertEquals(Map.of(), status("pdb").getDisruptedPods());
        }
    }

    @Test
    void podsOfACustomOwnerAreExpectedByItsScaleAsSoonAsItsKindIsDefined() {
        cluster.unserved.add("example.com");
        var type =
                new ResourceType<>(
                        GenericKubernetesResource.class, "example.com", "v1", "widgets", true);
        var widget = new GenericKubernetesResource();
        widget.setApiVersion("example.com/v1");
        widget.setKind("Widget");
        widget.setMetadata(new ObjectMetaBuilder().withName("gear").withNamespace("shop").build());
        widget.setAdditionalProperty("spec", Map.of("replicas", 5));
        String uid = cluster.server.add(type, widget).getMetadata().getUid();
        cluster.server.add(
                new PodBuilder(TestObjects.podOn(FakeCluster.NODE, "gear-1", 0))
                        .editMetadata()
                        .addToLabels("app", "gear")
                        .withOwnerReferences(
                                new OwnerReferenceBuilder()
                                        .withApiVersion("example.com/v1")
                                        .withKind("Widget")
                                        .withName("gear")
                                        .withUid(uid)
                                        .withController(true)
                                        .build())
                        .endMetadata()
                        .build());
        cluster.server.add(budget("pdb", "gear", null, new IntOrString(4)));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() ->
                    assertEquals(
                            "SyncFailed", status("pdb").getConditions().getFirst().getReason()));

            cluster.unserved.clear();
            var definition = new GenericKubernetesResource();
            definition.setMetadata(new ObjectMetaBuilder().withName("widgets.example.com").build());
            cluster.server.add(FakeCluster.DEFINITIONS, definition);

            eventually(() -> assertStatus("pdb", 5, 1, 1, 0));
        }
    }

    @Test
    void ownerThatNobodyKnowsIsReportedWithoutALoop() {
        cluster.server.add(
                new PodBuilder(TestObjects.podOn(FakeCluster.NODE, "odd", 0))
                        .editMetadata()
                        .addToLabels("app", "odd")
                        .withOwnerReferences(
                                new OwnerReferenceBuilder()
                                        .withApiVersion("example.com/v1")
                                        .withKind("Oddity")
                                        .withName("odd")
                                        .withUid("u")
                                        .withController(true)
                                        .build())
                        .endMetadata()
                        .build());
        cluster.server.add(budget("pdb", "odd", null, new IntOrString(1)));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() ->
                    assertEquals(
                            "no matches for kind \"Oddity\" in version \"example.com/v1\"",
                            status("pdb").getConditions().getFirst().getMessage()));
            eventually(() ->
                    assertTrue(
                            shop.messages("CalculateExpectedPodCountFailed").stream()
                                    .anyMatch(one -> one.endsWith("\"example.com/v1\""))));
            // By the time that a later budget has its status, a loop would have written often.
            cluster.server.add(budget("later", "none", new IntOrString(1), null));
            eventually(() -> assertStatus("later", 0, 1, 0, 0));
            assertEquals(1, statusWrites("pdb"));
        }
    }

    @Test
    void budgetsWithoutPodsOrWithUnmanagedOnesGetEvents() {
        var template = deployment("web", 1, "img:1").getSpec().getTemplate();
        cluster.server.add(
                new PodBuilder()
                        .withNewMetadataLike(template.getMetadata())
                        .withName("stray")
                        .withNamespace("shop")
                        .endMetadata()
                        .withSpec(template.getSpec())
                        .build());
        cluster.server.add(budget("unmanaged", "web", null, new IntOrString(1)));
        cluster.server.add(budget("empty", "none", null, new IntOrString(1)));

        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(
                    () -> assertTrue(shop.messages("NoPods").contains("No matching pods found")));
            eventually(() ->
                    assertTrue(
                            shop.messages("UnmanagedPods").stream()
                                    .anyMatch(one -> one.contains("{app: web,}"))));
        }
    }

    private long statusWrites(String name) {
        return cluster.server.calls().stream()
                .filter(call -> call.method().equals("PUT"))
                .filter(call -> call.pathAndQuery().endsWith(name + "/status"))
                .count();
    }

    private PodDisruptionBudgetStatus status(String name) {
        return cluster.find(PodDisruptionBudget.class, name).orElseThrow().getStatus();
    }

    private void writeStatus(String name, PodDisruptionBudgetStatus status)
            throws InterruptedException {
        PodDisruptionBudget _ =
                cluster.client
                        .resource(PodDisruptionBudget.class)
                        .updateStatus(
                                new PodDisruptionBudgetBuilder(
                                                cluster.find(PodDisruptionBudget.class, name)
                                                        .orElseThrow())
                                        .withStatus(status)
                                        .build());
    }

    private void assertStatus(String name, int expected, int desired, int healthy, int allowed) {
        PodDisruptionBudgetStatus status = status(name);
        assertEquals(
                "%d %d %d %d".formatted(expected, desired, healthy, allowed),
                "%d %d %d %d"
                        .formatted(
                                status.getExpectedPods(),
                                status.getDesiredHealthy(),
                                status.getCurrentHealthy(),
                                status.getDisruptionsAllowed()));
    }

    private static PodDisruptionBudget budget(
            String name, String app, IntOrString min, IntOrString max) {
        return new PodDisruptionBudgetBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withNewSelector()
                .addToMatchLabels("app", app)
                .endSelector()
                .withMinAvailable(min)
                .withMaxUnavailable(max)
                .endSpec()
                .build();
    }
}
