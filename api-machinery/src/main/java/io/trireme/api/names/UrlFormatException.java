package io.trireme.api.names;

/** A text that is not a URL. The message is that of Go's {@code net/url}. */
public final class UrlFormatException extends Exception {
    private static final long serialVersionUID = 1;

    UrlFormatException(String message) {
        super(message, null, false, false);
    }
}
