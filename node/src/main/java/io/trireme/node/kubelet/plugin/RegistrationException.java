package io.trireme.node.kubelet.plugin;

/** A plugin cannot be registered. The plugin receives the message. */
public final class RegistrationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RegistrationException(String message) {
        super(message);
    }
}
