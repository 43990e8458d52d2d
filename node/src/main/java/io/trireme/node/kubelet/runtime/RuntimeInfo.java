package io.trireme.node.kubelet.runtime;

import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeFeatures;

import java.util.List;

/**
 * The runtime's name, version and abilities.
 *
 * @param systemdCgroups whether it expects systemd slices as cgroup parents
 */
public record RuntimeInfo(
        String name,
        String version,
        boolean systemdCgroups,
        boolean cdiDisabled,
        RuntimeFeatures features,
        List<Cri.RuntimeHandler> handlers) {
    public boolean supportsUserNamespaces(String handler) {
        return featuresOf(handler).getUserNamespaces();
    }

    public boolean supportsRecursiveReadOnly(String handler) {
        return featuresOf(handler).getRecursiveReadOnlyMounts();
    }

    private Cri.RuntimeHandlerFeatures featuresOf(String handler) {
        return handlers.stream()
                .filter(known -> known.getName().equals(handler))
                .map(Cri.RuntimeHandler::getFeatures)
                .findFirst()
                .orElse(Cri.RuntimeHandlerFeatures.getDefaultInstance());
    }

    /** CRI has no flag for CDI devices, and a runtime without them ignores the field. */
    public boolean supportsCdi() {
        return !cdiDisabled && !(name.equals("containerd") && version.matches("v?1\\.[0-6]\\..*"));
    }
}
