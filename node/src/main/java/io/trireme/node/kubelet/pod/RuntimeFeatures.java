package io.trireme.node.kubelet.pod;

import io.trireme.node.cri.v1.Cri;

import java.util.regex.Pattern;

/** The optional abilities of a container runtime. One that lacks them ignores the request. */
public record RuntimeFeatures(
        boolean imageVolumes,
        boolean recursiveReadOnly,
        boolean supplementalGroupsPolicy,
        boolean userNamespaces) {
    private static final Pattern BEFORE_IMAGE_VOLUMES = Pattern.compile("v?(1\\.|2\\.0\\.).*");

    /** CRI has no flag for image volumes; containerd has them from 2.1 on. */
    public static RuntimeFeatures of(Cri.VersionResponse version, Cri.StatusResponse status) {
        return new RuntimeFeatures(
                !version.getRuntimeName().equals("containerd")
                        || !BEFORE_IMAGE_VOLUMES.matcher(version.getRuntimeVersion()).matches(),
                status.getRuntimeHandlersList().stream()
                        .anyMatch(handler ->
                                handler.getName().isEmpty()
                                        && handler.getFeatures().getRecursiveReadOnlyMounts()),
                status.getFeatures().getSupplementalGroupsPolicy(),
                status.getRuntimeHandlersList().stream()
                        .anyMatch(handler -> handler.getFeatures().getUserNamespaces()));
    }
}
