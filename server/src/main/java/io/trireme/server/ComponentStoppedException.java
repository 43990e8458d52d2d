package io.trireme.server;

/** A failure of a component other than the store. The data is intact. */
public final class ComponentStoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ComponentStoppedException(String message, Throwable cause) {
        super(message, cause);
    }
}
