package io.trireme.scheduler.plugins.volumerestrictions;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.controllers.workload.PodClaims;

import java.util.Collections;
import java.util.Objects;

/** The disks that a pod names directly and that two pods of a node cannot both mount. */
final class Disks {
    private Disks() {}

    static boolean isDisk(Volume volume) {
        return volume.getGcePersistentDisk() != null
                || volume.getAwsElasticBlockStore() != null
                || volume.getIscsi() != null
                || volume.getRbd() != null;
    }

    static boolean conflict(Pod pod, Pod other) {
        for (Volume volume : PodClaims.volumes(pod)) {
            for (Volume existing : PodClaims.volumes(other)) {
                if (conflict(volume, existing)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean conflict(Volume one, Volume other) {
        if (one.getGcePersistentDisk() != null && other.getGcePersistentDisk() != null) {
            var a = one.getGcePersistentDisk();
            var b = other.getGcePersistentDisk();
            return a.getPdName().equals(b.getPdName()) && writes(a.getReadOnly(), b.getReadOnly());
        }
        if (one.getAwsElasticBlockStore() != null && other.getAwsElasticBlockStore() != null) {
            String id = one.getAwsElasticBlockStore().getVolumeID();
            return id.equals(other.getAwsElasticBlockStore().getVolumeID());
        }
        if (one.getIscsi() != null && other.getIscsi() != null) {
            var a = one.getIscsi();
            var b = other.getIscsi();
            return a.getIqn().equals(b.getIqn()) && writes(a.getReadOnly(), b.getReadOnly());
        }
        if (one.getRbd() != null && other.getRbd() != null) {
            var a = one.getRbd();
            var b = other.getRbd();
            return !Collections.disjoint(a.getMonitors(), b.getMonitors())
                    && Objects.equals(a.getPool(), b.getPool())
                    && a.getImage().equals(b.getImage())
                    && writes(a.getReadOnly(), b.getReadOnly());
        }
        return false;
    }

    private static boolean writes(Boolean readOnly, Boolean otherReadOnly) {
        return !Boolean.TRUE.equals(readOnly) || !Boolean.TRUE.equals(otherReadOnly);
    }
}
