package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.volume.TestVolumes.claim;
import static io.trireme.controllers.volume.TestVolumes.storageClass;
import static io.trireme.controllers.volume.TestVolumes.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttributesClassBuilder;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class VolumeControllersTest {
    private static final Pattern VOLUME = Pattern.compile("/api/v1/persistentvolumes/[^/]+");

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void addNamespace() {
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager open() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    private PersistentVolumeClaim claimed(String name) {
        return cluster.find(PersistentVolumeClaim.class, name).orElseThrow();
    }

    private PersistentVolume stored(String name) {
        return cluster.find(PersistentVolume.class, name).orElseThrow();
    }

    private String phase(String volume) {
        return stored(volume).getStatus().getPhase();
    }

    private static Pod podWith(String claim) {
        return new PodBuilder()
                .withNewMetadata()
                .withName("user")
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withNodeName("n1")
                .addNewVolume()
                .withName("v")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build();
    }

    /** The recorded scenario: bound, in use, both deleted, released when the pod is gone. */
    @Test
    void claimAndVolumeLiveAsLongAsTheyAreUsed() throws InterruptedException {
        cluster.server.add(volume("v", "3Gi"));
        cluster.server.add(claim("c", "2Gi"));
        try (var _ = open()) {
            eventually(() -> {
                assertEquals("Bound", claimed("c").getStatus().getPhase());
                assertEquals("v", claimed("c").getSpec().getVolumeName());
                assertEquals("Bound", phase("v"));
                assertEquals(
                        List.of("kubernetes.io/pvc-protection"),
                        claimed("c").getMetadata().getFinalizers());
            });
            cluster.server.add(podWith("c"));
            var claims = cluster.client.resource(PersistentVolumeClaim.class);
            claims.delete("shop", "c", DeleteOptions.DEFAULT);
            cluster.client.resource(PersistentVolume.class).delete("", "v", DeleteOptions.DEFAULT);
            cluster.server.add(claim("other", "9Gi"));
            // Its event shows that the deletions were looked at.
            eventually(() -> assertEquals(1, shop.messages("ProvisioningFailed").size()));
            assertEquals("Bound", phase("v"));
            assertEquals("Bound", claimed("c").getStatus().getPhase());

            cluster.client
                    .resource(Pod.class)
                    .delete("shop", "user", DeleteOptions.DEFAULT.withGracePeriodSeconds(0));

            eventually(() -> {
                assertTrue(cluster.find(PersistentVolumeClaim.class, "c").isEmpty());
                assertTrue(cluster.find(PersistentVolume.class, "v").isEmpty());
            });
        }
    }

    @Test
    void boundVolumeThatLosesItsClaimRefGoesBackToItsClaim() throws InterruptedException {
        cluster.server.add(volume("v", "3Gi"));
        cluster.server.add(claim("c", "2Gi"));
        try (var _ = open()) {
            eventually(() -> assertEquals("Bound", claimed("c").getStatus().getPhase()));
            cluster.server.add(claim("another", "2Gi"));
            eventually(() -> assertEquals(1, shop.messages("ProvisioningFailed").size()));

            cluster.client
                    .resource(PersistentVolume.class)
                    .update(
                            new PersistentVolumeBuilder(stored("v"))
                                    .editSpec()
                                    .withClaimRef(null)
                                    .endSpec()
                                    .build());

            eventually(() -> assertNotNull(stored("v").getSpec().getClaimRef()));
            assertEquals("c", stored("v").getSpec().getClaimRef().getName());
        }
    }

    @Test
    void attributesClassStaysWhileAClaimNamesIt() throws InterruptedException {
        cluster.server.add(attributesClass("gold"));
        cluster.server.add(attributesClass("silver"));
        cluster.server.add(
                new PersistentVolumeClaimBuilder(claim("c", "1Gi"))
                        .editSpec()
                        .withVolumeAttributesClassName("gold")
                        .endSpec()
                        .build());
        try (var _ = open()) {
            var classes = cluster.client.resource(VolumeAttributesClass.class);
            classes.delete("", "gold", DeleteOptions.DEFAULT);
            classes.delete("", "silver", DeleteOptions.DEFAULT);
            eventually(() ->
                    assertTrue(cluster.find(VolumeAttributesClass.class, "silver").isEmpty()));
            assertTrue(cluster.find(VolumeAttributesClass.class, "gold").isPresent());

            cluster.client
                    .resource(PersistentVolumeClaim.class)
                    .delete("shop", "c", DeleteOptions.DEFAULT);

            eventually(
                    () -> assertTrue(cluster.find(VolumeAttributesClass.class, "gold").isEmpty()));
        }
    }

    private static VolumeAttributesClass attributesClass(String name) {
        return new VolumeAttributesClassBuilder()
                .withNewMetadata()
                .withName(name)
                .withFinalizers("kubernetes.io/vac-protection")
                .endMetadata()
                .withDriverName("d.example.com")
                .build();
    }

    @Test
    void manyClaimsShareVolumesWithoutBindingOneTwice() {
        int count = 50;
        IntStream.range(0, count).forEach(i -> cluster.server.add(volume("v" + i, "1Gi")));
        IntStream.range(0, count).forEach(i -> cluster.server.add(claim("c" + i, "1Gi")));
        var alone =
                ControllerManagerConfig.of("a", "PEM")
                        .withDisabled(
                                new TreeSet<>(List.of("persistentvolume-protection-controller")));
        try (var _ = cluster.openManager(alone)) {
            eventually(() -> {
                Map<String, Long> users =
                        cluster.server.stored(PersistentVolumeClaim.class).stream()
                                .filter(one -> one.getStatus().getPhase().equals("Bound"))
                                .collect(
                                        Collectors.groupingBy(
                                                one -> one.getSpec().getVolumeName(),
                                                Collectors.counting()));
                assertEquals(count, users.size());
            });
            // The reference to the claim is written once and never taken back.
            long writes =
                    cluster.server.calls().stream()
                            .filter(call -> call.method().equals("PUT"))
                            .filter(call -> VOLUME.matcher(call.pathAndQuery()).matches())
                            .count();
            assertEquals(count, writes);
        }
    }

    /** As after a binding by another leader, of which the claim's half comes first. */
    @Test
    void claimIsNotLostBecauseItsVolumeComesLate() throws InterruptedException {
        cluster.server.add(claim("c", "1Gi"));
        try (var _ = open()) {
            // The Event shows that the controller has its caches; a claim is Pending from the
            // start.
            eventually(() -> assertFalse(shop.messages("ProvisioningFailed").isEmpty()));
            cluster.server.intercept(call -> {
                if (call.pathAndQuery().startsWith("/api/v1/persistentvolumes?")) {
                    throw ApiUnreachableException.withoutEffect("late", null);
                }
            });
            cluster.server.endWatches();
            cluster.server.add(
                    new PersistentVolumeBuilder(volume("v", "1Gi"))
                            .editSpec()
                            .withNewClaimRef()
                            .withNamespace("shop")
                            .withName("c")
                            .withUid(claimed("c").getMetadata().getUid())
                            .endClaimRef()
                            .endSpec()
                            .build());
            PersistentVolumeClaim _ =
                    cluster.client
                            .resource(PersistentVolumeClaim.class)
                            .update(
                                    new PersistentVolumeClaimBuilder(claimed("c"))
                                            .editMetadata()
                                            .addToAnnotations(
                                                    "pv.kubernetes.io/bind-completed", "yes")
                                            .endMetadata()
                                            .editSpec()
                                            .withVolumeName("v")
                                            .endSpec()
                                            .build());

            eventually(() -> assertTrue(asked("/api/v1/persistentvolumes/v")));
            cluster.server.clearInterceptors();
            eventually(() -> assertEquals("Bound", claimed("c").getStatus().getPhase()));
            assertEquals(List.of(), shop.messages("ClaimLost"));
        }
    }

    @Test
    void claimIsNotLostWhenItsVolumeArrivesDuringTheLiveRead() {
        var claim =
                cluster.server.add(
                        new PersistentVolumeClaimBuilder(claim("c", "1Gi"))
                                .editMetadata()
                                .withFinalizers("kubernetes.io/pvc-protection")
                                .addToAnnotations("pv.kubernetes.io/bind-completed", "yes")
                                .endMetadata()
                                .editSpec()
                                .withVolumeName("v")
                                .endSpec()
                                .build());
        var volume =
                new PersistentVolumeBuilder(volume("v", "1Gi"))
                        .editMetadata()
                        .withFinalizers("kubernetes.io/pv-protection")
                        .endMetadata()
                        .editSpec()
                        .withNewClaimRef()
                        .withNamespace("shop")
                        .withName("c")
                        .withUid(claim.getMetadata().getUid())
                        .endClaimRef()
                        .endSpec()
                        .build();
        var phases = new CopyOnWriteArraySet<String>();
        cluster.server.intercept(call -> {
            if (!call.pathAndQuery().equals("/api/v1/persistentvolumes/v")
                    || cluster.find(PersistentVolume.class, "v").isPresent()) {
                phases.add(claimed("c").getStatus().getPhase());
                return;
            }
            cluster.server.add(volume);
            // The write of a later volume's finalizer shows that the cache has both.
            cluster.server.add(volume("later", "1Gi"));
            eventually(() -> assertTrue(asked("/api/v1/persistentvolumes/later")));
        });

        try (var _ = open()) {
            eventually(() -> assertEquals("Bound", claimed("c").getStatus().getPhase()));
            assertFalse(phases.contains("Lost"), phases::toString);
        }
    }

    private boolean asked(String path) {
        return cluster.server.calls().stream().anyMatch(call -> call.pathAndQuery().equals(path));
    }

    @Test
    void volumeOfAnExternalProvisionerIsTakenWhenItComes() {
        cluster.server.add(storageClass("manual", "example.com/prov", "Immediate"));
        cluster.server.add(claim("c", "1Gi"));
        try (var _ = open()) {
            eventually(() ->
                    assertEquals(
                            "example.com/prov",
                            claimed("c")
                                    .getMetadata()
                                    .getAnnotations()
                                    .get("volume.kubernetes.io/storage-provisioner")));
            cluster.server.add(
                    new PersistentVolumeBuilder(volume("pvc-1", "1Gi"))
                            .editSpec()
                            .withNewClaimRef()
                            .withNamespace("shop")
                            .withName("c")
                            .withUid(claimed("c").getMetadata().getUid())
                            .endClaimRef()
                            .endSpec()
                            .build());

            eventually(() -> assertEquals("pvc-1", claimed("c").getSpec().getVolumeName()));
            assertTrue(
                    shop.messages("ExternalProvisioning")
                            .getFirst()
                            .startsWith(
                                    "Waiting for a volume to be created either by the external"
                                            + " provisioner 'example.com/prov'"));
        }
    }

    @Test
    void ephemeralVolumeGetsAClaimOfThePodsOwn() {
        cluster.server.add(claim("p-taken", "1Gi"));
        cluster.server.add(
                new PodBuilder()
                        .withNewMetadata()
                        .withName("p")
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .addNewVolume()
                        .withName("taken")
                        .withNewEphemeral()
                        .withNewVolumeClaimTemplate()
                        .withNewSpec()
                        .endSpec()
                        .endVolumeClaimTemplate()
                        .endEphemeral()
                        .endVolume()
                        .addNewVolume()
                        .withName("scratch")
                        .withNewEphemeral()
                        .withNewVolumeClaimTemplate()
                        .withNewMetadata()
                        .addToLabels("a", "b")
                        .endMetadata()
                        .withSpec(claim("x", "1Gi").getSpec())
                        .endVolumeClaimTemplate()
                        .endEphemeral()
                        .endVolume()
                        .endSpec()
                        .build());
        try (var _ = open()) {
            eventually(() -> {
                var made = claimed("p-scratch").getMetadata();
                assertEquals(Map.of("a", "b"), made.getLabels());
                assertEquals("p", made.getOwnerReferences().getFirst().getName());
                assertEquals(
                        List.of(
                                "ephemeral volume taken: PVC shop/p-taken was not created"
                                        + " for pod shop/p (pod is not owner)"),
                        shop.messages("FailedBinding"));
            });
        }
    }
}
