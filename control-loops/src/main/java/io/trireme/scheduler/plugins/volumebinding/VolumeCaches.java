package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.volume.VolumeIndex;
import io.trireme.controllers.volume.VolumeMatchPlan;
import io.trireme.controllers.volume.VolumeStates;

import java.util.List;
import java.util.Optional;

/** The cached storage objects, with the bindings that are assumed. */
record VolumeCaches(
        Informer<PersistentVolumeClaim> claims,
        VolumeIndex index,
        Informer<StorageClass> classes,
        Informer<CSIDriver> drivers,
        Informer<CSIStorageCapacity> capacities,
        AssumeCache<PersistentVolumeClaim> assumedClaims,
        AssumeCache<PersistentVolume> assumedVolumes) {
    private static final String BY_CLASS = "storageClass";

    static VolumeCaches of(RequiredInformers informers) {
        var capacities = informers.informer(CSIStorageCapacity.class);
        capacities.addIndex(BY_CLASS, one -> List.of(one.getStorageClassName()));
        return new VolumeCaches(
                informers.informer(PersistentVolumeClaim.class),
                VolumeIndex.of(informers),
                informers.informer(StorageClass.class),
                informers.informer(CSIDriver.class),
                capacities,
                new AssumeCache<>(),
                new AssumeCache<>());
    }

    Optional<PersistentVolumeClaim> findClaim(ObjectKey key) {
        return claims.find(key).map(assumedClaims::latest);
    }

    Optional<StorageClass> findClass(PersistentVolumeClaim claim) {
        return classes.find(ObjectKey.clusterScoped(VolumeStates.className(claim)));
    }

    /** The volumes that suit a claim, best first: those reserved for it, or else the free ones. */
    List<PersistentVolume> candidates(PersistentVolumeClaim claim) {
        return VolumeMatchPlan.candidates(
                claim, index.possible(claim).stream().map(assumedVolumes::latest).toList());
    }

    /** Empty if the class's driver does not publish its capacity. */
    Optional<List<CSIStorageCapacity>> findCapacities(StorageClass storageClass) {
        return drivers.find(ObjectKey.clusterScoped(storageClass.getProvisioner()))
                .filter(driver -> Boolean.TRUE.equals(driver.getSpec().getStorageCapacity()))
                .map(_ -> capacities.byIndex(BY_CLASS, storageClass.getMetadata().getName()));
    }

    void assume(Bindings bindings) {
        bindings.volumes().forEach(assumedVolumes::assume);
        bindings.claims().forEach(assumedClaims::assume);
    }

    void forget(Bindings bindings) {
        bindings.volumes().forEach(assumedVolumes::forget);
        bindings.claims().forEach(assumedClaims::forget);
    }
}
