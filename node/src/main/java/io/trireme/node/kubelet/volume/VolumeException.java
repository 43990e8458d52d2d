package io.trireme.node.kubelet.volume;

/** A volume cannot be set up or removed. The message is the text of the FailedMount Event. */
public final class VolumeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public VolumeException(String message) {
        super(message);
    }

    public VolumeException(String message, Throwable cause) {
        super(message, cause);
    }
}
