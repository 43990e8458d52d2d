package io.trireme.client.json;

/** The server's JSON does not have the type expected for the request's path. */
public final class MalformedObjectException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedObjectException(Class<?> type, Throwable cause) {
        super("not a readable " + type.getSimpleName() + ": " + cause.getMessage(), cause);
    }
}
