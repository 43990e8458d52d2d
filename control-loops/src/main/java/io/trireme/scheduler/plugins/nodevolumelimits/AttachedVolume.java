package io.trireme.scheduler.plugins.nodevolumelimits;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.volume.Provisioners;

import java.util.Optional;
import java.util.function.Function;

/**
 * A volume as its CSI driver counts it. In-tree volume types count for the driver they moved to.
 */
record AttachedVolume(String driver, String handle) {
    static Optional<AttachedVolume> of(PersistentVolume volume) {
        PersistentVolumeSpec spec = volume.getSpec();
        if (spec.getCsi() != null) {
            return Optional.of(
                    new AttachedVolume(spec.getCsi().getDriver(), spec.getCsi().getVolumeHandle()));
        }
        return inTree("aws-ebs", spec.getAwsElasticBlockStore(), disk -> disk.getVolumeID())
                .or(() -> inTree("gce-pd", spec.getGcePersistentDisk(), disk -> disk.getPdName()))
                .or(() -> inTree("azure-disk", spec.getAzureDisk(), disk -> disk.getDiskURI()))
                .or(() -> inTree("cinder", spec.getCinder(), disk -> disk.getVolumeID()))
                .or(() ->
                        inTree("portworx-volume", spec.getPortworxVolume(), d -> d.getVolumeID()));
    }

    /** A disk that a pod names directly. */
    static Optional<AttachedVolume> of(Volume spec) {
        return inTree("aws-ebs", spec.getAwsElasticBlockStore(), disk -> disk.getVolumeID())
                .or(() -> inTree("gce-pd", spec.getGcePersistentDisk(), disk -> disk.getPdName()))
                .or(() -> inTree("azure-disk", spec.getAzureDisk(), disk -> disk.getDiskURI()))
                .or(() -> inTree("cinder", spec.getCinder(), disk -> disk.getVolumeID()))
                .or(() ->
                        inTree("portworx-volume", spec.getPortworxVolume(), d -> d.getVolumeID()));
    }

    /** The volume that will be provisioned for a claim. */
    static Optional<AttachedVolume> planned(ObjectKey claim, StorageClass storageClass) {
        return Provisioners.external(storageClass.getProvisioner())
                .map(driver -> new AttachedVolume(driver, "claim " + claim));
    }

    private static <T> Optional<AttachedVolume> inTree(
            String plugin, T source, Function<T, String> handle) {
        return source == null
                ? Optional.empty()
                : Provisioners.external("kubernetes.io/" + plugin)
                        .map(driver -> new AttachedVolume(driver, handle.apply(source)));
    }
}
