package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Volume;

/** The volume types, as far as the kubelet treats them differently. */
enum VolumeKind {
    EMPTY_DIR("empty-dir"),
    CONFIG_MAP("configmap"),
    SECRET("secret"),
    DOWNWARD_API("downward-api"),
    PROJECTED("projected"),
    HOST_PATH("host-path"),
    /** Mounted by the container runtime. */
    IMAGE("image"),
    /** A claim, or an inline CSI or NFS volume; see {@link StorageVolume}. */
    STORAGE(""),
    UNSUPPORTED("");

    private final String plugin;

    VolumeKind(String plugin) {
        this.plugin = plugin;
    }

    static VolumeKind of(Volume volume) {
        if (volume.getEmptyDir() != null) {
            return EMPTY_DIR;
        } else if (volume.getConfigMap() != null) {
            return CONFIG_MAP;
        } else if (volume.getSecret() != null) {
            return SECRET;
        } else if (volume.getDownwardAPI() != null) {
            return DOWNWARD_API;
        } else if (volume.getProjected() != null) {
            return PROJECTED;
        } else if (volume.getHostPath() != null) {
            return HOST_PATH;
        } else if (volume.getPersistentVolumeClaim() != null
                || volume.getEphemeral() != null
                || volume.getCsi() != null
                || volume.getNfs() != null) {
            return STORAGE;
        }
        return volume.getImage() != null ? IMAGE : UNSUPPORTED;
    }

    /** The name of Kubernetes' volume plugin, which is part of the volume's path. */
    String plugin() {
        return plugin;
    }

    /** Whether the kubelet writes the contents. Containers get such a volume read-only. */
    boolean isProjection() {
        return this == CONFIG_MAP || this == SECRET || this == DOWNWARD_API || this == PROJECTED;
    }
}
