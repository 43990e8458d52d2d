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
        }
        return volume.getImage() != null ? IMAGE : UNSUPPORTED;
    }

    /** The directory below a pod's {@code volumes} that holds volumes of this kind. */
    String directoryName() {
        return "kubernetes.io~" + plugin;
    }

    /** Whether the kubelet writes the contents. Containers get such a volume read-only. */
    boolean isProjection() {
        return this == CONFIG_MAP || this == SECRET || this == DOWNWARD_API || this == PROJECTED;
    }
}
