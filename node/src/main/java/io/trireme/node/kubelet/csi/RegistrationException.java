package io.trireme.node.kubelet.csi;

/** A plugin cannot be registered. The plugin receives the message. */
final class RegistrationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RegistrationException(String message) {
        super(message);
    }
}
