package io.trireme.config.wait;

import java.io.IOException;

/** The failure of an attempt whose goal is not reached yet. The message says what is missing. */
public final class NotYetException extends IOException {
    private static final long serialVersionUID = 1L;

    public NotYetException(String message) {
        super(message);
    }
}
