package io.trireme.api.volume;

import io.trireme.api.text.Sha256;

import java.util.Optional;

/** The identity of a CSI volume, and the names that Kubernetes derives from it. */
public record CsiVolumeId(String driver, String handle) {
    /** On a Node: its kubelet leaves attaching and detaching to the controller. */
    public static final String CONTROLLER_MANAGED =
            "volumes.kubernetes.io/controller-managed-attach-detach";

    private static final String PREFIX = "kubernetes.io/csi/";

    /** Parses a {@link #uniqueName}; empty if it names a volume of another plugin. */
    public static Optional<CsiVolumeId> parse(String uniqueName) {
        int separator = uniqueName.indexOf('^');
        return uniqueName.startsWith(PREFIX) && separator > 0
                ? Optional.of(
                        new CsiVolumeId(
                                uniqueName.substring(PREFIX.length(), separator),
                                uniqueName.substring(separator + 1)))
                : Optional.empty();
    }

    /** The identity of a volume that a pod declares inline. */
    public static CsiVolumeId inline(String driver, String podUid, String volume) {
        return new CsiVolumeId(driver, "csi-" + Sha256.hex(podUid + volume));
    }

    /** The name in a Node's {@code volumesAttached} and {@code volumesInUse}. */
    public String uniqueName() {
        return PREFIX + driver + "^" + handle;
    }

    /** The name of the VolumeAttachment for a node. */
    public String attachmentName(String node) {
        return "csi-" + Sha256.hex(handle + driver + node);
    }

    /** The handle in a form that is safe as a file name. */
    public String handleHash() {
        return Sha256.hex(handle);
    }
}
