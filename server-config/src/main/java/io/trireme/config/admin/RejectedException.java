package io.trireme.config.admin;

/**
 * A request that was understood, and is refused because of the state of the cluster or the machine.
 * Repeating it does not help until that state changes. The message tells the operator what to do. A
 * route responds with HTTP 409.
 */
public final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RejectedException(String message) {
        super(message);
    }

    public RejectedException(String message, Throwable cause) {
        super(message, cause);
    }
}
