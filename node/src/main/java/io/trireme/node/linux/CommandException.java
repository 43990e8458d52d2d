package io.trireme.node.linux;

/** A program that could not be started, ran past its timeout, or exited with an error. */
public final class CommandException extends RuntimeException {
    public CommandException(String message) {
        super(message);
    }

    CommandException(String message, Throwable cause) {
        super(message, cause);
    }
}
