package io.trireme.chaos.targets;

/** A problem with the test itself, such as a failed command. It says nothing about the cluster. */
public final class NotRunException extends RuntimeException {
    public NotRunException(String message) {
        super(message);
    }

    public NotRunException(String message, Throwable cause) {
        super(message, cause);
    }
}
