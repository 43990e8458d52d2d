package io.trireme.config.admin;

import io.trireme.api.status.ApiStatus;
import io.trireme.client.json.StatusReader;

import java.io.IOException;
import java.util.Map;

/** A server has responded with an error. */
public sealed class ErrorResponseException extends IOException permits ClientErrorException {
    /** The reason with which a server reports that the one it should forward to is down. */
    public static final String CONNECTION_REFUSED = "ConnectionRefused";

    private static final long serialVersionUID = 1L;

    private final transient ApiStatus status;

    ErrorResponseException(ApiStatus status) {
        this.status = status;
    }

    static ErrorResponseException of(int code, Map<String, String> headers, byte[] body) {
        ApiStatus status = StatusReader.read(code, headers, body);
        return code >= 500 || code == 401 || code == 429
                ? new ErrorResponseException(status)
                : new ClientErrorException(status);
    }

    /** The HTTP status. */
    public int code() {
        return status.code();
    }

    public String reason() {
        return status.reason();
    }

    /** Whether the server lacks the route, and not an object that the request names. */
    private boolean isUnknownRoute() {
        return code() == 404
                && (reason().isEmpty()
                        || status.message().equals(ApiStatus.unknownResource().message())
                        || status.details()
                                .filter(details -> details.kind().equals("paths"))
                                .isPresent());
    }

    @Override
    public String getMessage() {
        return isUnknownRoute()
                ? "the server's build is too old for this; upgrade it first"
                : status.message();
    }
}
