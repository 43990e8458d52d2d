package io.trireme.client;

/** No response arrived: the connection could not be opened, failed or timed out. */
public final class ApiUnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean outcomeUnknown;

    private ApiUnreachableException(String message, boolean outcomeUnknown, Throwable cause) {
        super(message, cause);
        this.outcomeUnknown = outcomeUnknown;
    }

    /** The call had no effect: it was not sent, or is read-only. */
    public static ApiUnreachableException withoutEffect(String message, Throwable cause) {
        return new ApiUnreachableException(message, false, cause);
    }

    /** The call was sent, and the server may or may not have applied it. */
    public static ApiUnreachableException outcomeUnknown(String message, Throwable cause) {
        return new ApiUnreachableException(
                message + "; it may or may not have been applied", true, cause);
    }

    /** True when the call may have been applied, so that it must not be repeated blindly. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }
}
