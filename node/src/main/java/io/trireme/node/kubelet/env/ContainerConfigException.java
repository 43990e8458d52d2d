package io.trireme.node.kubelet.env;

/** A container's configuration cannot be built. The kubelet reports CreateContainerConfigError. */
public final class ContainerConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ContainerConfigException(String message) {
        super(message);
    }

    public ContainerConfigException(String message, Throwable cause) {
        super(message, cause);
    }
}
