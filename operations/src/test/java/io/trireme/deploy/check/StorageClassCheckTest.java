package io.trireme.deploy.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiClient;
import io.trireme.deploy.loopback.LoopbackTransport;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

final class StorageClassCheckTest {
    @ParameterizedTest
    @CsvSource({
        "pv.kubernetes.io/provisioned-by, 0, Delete",
        "pv.kubernetes.io/provisioned-by, 60, Retain",
        "example.com/static, 0, Retain"
    })
    void onlyAVolumeThatWasProvisionedForTheCheckIsDeleted(
            String annotation, int secondsOlder, String policy) throws Exception {
        try (var registry = TestRegistry.withBootstrapRoles(InstantSource.system())) {
            var api =
                    new ApiClient(
                            new LoopbackTransport(
                                    registry.handler(),
                                    User.of("ann", User.MASTERS, User.AUTHENTICATED)));
            var _ =
                    api.resource(Namespace.class)
                            .create(
                                    new NamespaceBuilder()
                                            .withNewMetadata()
                                            .withName("check")
                                            .endMetadata()
                                            .build());
            registry.catchUp();
            PersistentVolumeClaim claim = api.resource(PersistentVolumeClaim.class).create(claim());
            PersistentVolume volume =
                    api.resource(PersistentVolume.class).create(volume(annotation));
            Instant created = Instant.parse(volume.getMetadata().getCreationTimestamp());
            claim.getMetadata().setCreationTimestamp(created.plusSeconds(secondsOlder).toString());
            var pods =
                    new NamespacePods(
                            api,
                            null,
                            "check",
                            new Timeouts(Duration.ofMinutes(1)),
                            NamespacePods.Level.baseline);

            new StorageClassCheck(api, pods, "kept", _ -> {}).deleteVolumeWith(claim);

            assertEquals(
                    policy,
                    api.resource(PersistentVolume.class)
                            .require("", "pv")
                            .getSpec()
                            .getPersistentVolumeReclaimPolicy());
        }
    }

    private static PersistentVolumeClaim claim() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("check")
                .withName("data")
                .endMetadata()
                .withNewSpec()
                .withVolumeName("pv")
                .withAccessModes("ReadWriteOnce")
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build();
    }

    private static PersistentVolume volume(String annotation) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pv")
                .addToAnnotations(annotation, "x")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .addToCapacity("storage", new Quantity("1Gi"))
                .withPersistentVolumeReclaimPolicy("Retain")
                .withNewCsi()
                .withDriver("example.com")
                .withVolumeHandle("h")
                .endCsi()
                .endSpec()
                .build();
    }
}
