package io.trireme.node.kubelet.runtime;

import java.util.regex.Pattern;

/**
 * The runtime's name, version and abilities.
 *
 * @param systemdCgroups whether it expects systemd slices as cgroup parents
 */
public record RuntimeInfo(String name, String version, boolean systemdCgroups) {
    private static final Pattern BEFORE_IMAGE_VOLUMES = Pattern.compile("v?(1\\.|2\\.0\\.).*");

    public boolean supportsImageVolumes() {
        return !name.equals("containerd") || !BEFORE_IMAGE_VOLUMES.matcher(version).matches();
    }
}
