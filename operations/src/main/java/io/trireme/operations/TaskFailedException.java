package io.trireme.operations;

import java.io.IOException;

/** A failure that ends a task. Its message is shown to the operator. */
public final class TaskFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    public TaskFailedException(String message) {
        super(message);
    }

    public TaskFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
