package io.trireme.operations.check;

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
import io.trireme.config.loopback.LoopbackTransport;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

final class StorageClassCheckTest {
    @Test
    void retainedVolumeKeepsItsPolicyAndIsNamed() throws Exception {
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
            var _ = api.resource(PersistentVolumeClaim.class).create(claim());
            var _ = api.resource(PersistentVolume.class).create(volume());
            var said = new ArrayList<String>();
            var pods =
                    new NamespacePods(
                            api,
                            null,
                            "check",
                            new Timeouts(Duration.ofMinutes(1)),
                            NamespacePods.Level.baseline);

            new StorageClassCheck(api, pods, "kept", said::add).nameRetainedVolume();

            assertEquals(List.of("The class retains its volumes, so delete pv yourself."), said);
            assertEquals(
                    "Retain",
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

    private static PersistentVolume volume() {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pv")
                .addToAnnotations("pv.kubernetes.io/provisioned-by", "nfs.csi.k8s.io")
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
