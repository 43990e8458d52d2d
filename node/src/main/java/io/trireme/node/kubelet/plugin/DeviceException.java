package io.trireme.node.kubelet.plugin;

import com.google.common.base.Ascii;

/** A pod's devices cannot be prepared or released now. The message is for the pod's Event. */
public final class DeviceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Part of the message can come from a plugin. */
    private static final int LENGTH_MAX = 900;

    public DeviceException(String message) {
        super(Ascii.truncate(message, LENGTH_MAX, "..."));
    }

    public DeviceException(String context, Exception cause) {
        this(context + ": " + cause.getMessage());
        initCause(cause);
    }
}
