package io.trireme.node.kubelet.volume;

import java.util.List;

/** A volume cannot be set up or removed. The message is the text of the FailedMount Event. */
public sealed class VolumeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public VolumeException(String message) {
        super(message);
    }

    public VolumeException(String message, Throwable cause) {
        super(message, cause);
    }

    /** A local volume is being restored or moved, and its pod should start right afterwards. */
    static final class Filling extends VolumeException {
        private static final long serialVersionUID = 1L;

        Filling() {
            super("the volume is being restored or moved; see `trireme volume list`");
        }
    }

    /** Storage volumes are still being mounted. They report their own failures as Events. */
    public static final class Pending extends VolumeException {
        private static final long serialVersionUID = 1L;

        Pending(List<String> volumes) {
            super("unmounted volumes=" + volumes);
        }
    }
}
