package io.trireme.client;

/** No response arrived: the connection could not be opened, failed or timed out. */
public final class ApiUnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String UNKNOWN = "; it may or may not have been applied";

    private final boolean outcomeUnknown;
    private final boolean suspect;

    private ApiUnreachableException(
            String message, boolean outcomeUnknown, boolean suspect, Throwable cause) {
        super(message, cause);
        this.outcomeUnknown = outcomeUnknown;
        this.suspect = suspect;
    }

    /** The call had no effect: it was not sent, or is read-only. */
    public static ApiUnreachableException withoutEffect(String message, Throwable cause) {
        return new ApiUnreachableException(message, false, false, cause);
    }

    /** The call was sent, and the server may or may not have applied it. */
    public static ApiUnreachableException outcomeUnknown(String message, Throwable cause) {
        return new ApiUnreachableException(message + UNKNOWN, true, false, cause);
    }

    /** The call is {@linkplain ApiCall#costly costly}, and was sent. */
    public static ApiUnreachableException suspect(ApiCall call, String message, Throwable cause) {
        return new ApiUnreachableException(
                message
                        + "; the request may have caused this, so it was not sent to another server"
                        + (call.readOnly() ? "" : UNKNOWN),
                !call.readOnly(),
                true,
                cause);
    }

    /** True when the call may have been applied, so that it must not be repeated blindly. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /** True when the call may have ended its server, so that only a user may repeat it. */
    public boolean isSuspect() {
        return suspect;
    }
}
