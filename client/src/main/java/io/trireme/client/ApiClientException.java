package io.trireme.client;

import static java.util.Objects.requireNonNull;

import io.trireme.api.status.ApiStatus;

import java.util.List;

/**
 * The API server responded with a failure {@code Status}. The call had no effect, unless {@link
 * #outcomeUnknown} is true.
 */
public final class ApiClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ApiStatus status;

    public ApiClientException(ApiStatus status) {
        super(requireNonNull(status, "status").message());
        this.status = status;
    }

    public ApiStatus status() {
        return status;
    }

    /** HTTP status. */
    public int code() {
        return status.code();
    }

    public String reason() {
        return status.reason();
    }

    public List<ApiStatus.Cause> causes() {
        return status.details().map(ApiStatus.Details::causes).orElse(List.of());
    }

    public boolean isNotFound() {
        return status.code() == 404;
    }

    /** True for a lost race (stale resourceVersion, stale fence), not for a name that is taken. */
    public boolean isConflict() {
        return status.code() == 409 && !isAlreadyExists();
    }

    public boolean isAlreadyExists() {
        return status.reason().equals("AlreadyExists");
    }

    public boolean isForbidden() {
        return status.code() == 403;
    }

    public boolean isInvalid() {
        return status.code() == 422;
    }

    /** True for 410: the requested resourceVersion or continue token is too old. */
    public boolean isExpired() {
        return status.code() == 410;
    }

    /**
     * True if a write may have been applied despite the failure, so that a blind retry is unsafe:
     * 504 after a write timed out, and 500 or 502, which can occur at any point. A 503 is sent
     * before anything is applied.
     */
    public boolean outcomeUnknown() {
        return status.code() >= 500 && status.code() != 501 && status.code() != 503;
    }

    /** True for 503: the server cannot serve now and applied nothing. */
    public boolean isUnavailable() {
        return status.code() == 503;
    }

    public boolean isTooManyRequests() {
        return status.code() == 429;
    }

    /** True when the namespace of a create is being deleted. */
    public boolean isNamespaceTerminating() {
        return status.code() == 403
                && causes().stream()
                        .anyMatch(cause -> cause.reason().equals("NamespaceTerminating"));
    }

    /** The seconds to wait before a retry, as requested by the server; 0 if it gave no value. */
    public int retryAfterSeconds() {
        return status.details().map(ApiStatus.Details::retryAfterSeconds).orElse(0);
    }
}
