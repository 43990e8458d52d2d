package io.trireme.client.informer;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;

/**
 * The last failure of a reflector that has not listed or watched successfully since.
 *
 * @param attempts the number of failures in a row
 */
record ReadFailure(RuntimeException cause, int attempts) {
    private static final int PERSISTENT_ATTEMPTS = 3;

    /** Whether waiting is likely to help: the server is busy, unavailable or has compacted. */
    boolean isTransient() {
        return switch (cause) {
            case ApiUnreachableException _ -> true;
            case ApiClientException e ->
                    e.isUnavailable() || e.isTooManyRequests() || e.isExpired() || e.code() == 504;
            default -> false;
        };
    }

    /**
     * Whether objects have been out of view for several attempts. A kind that is not served has
     * none.
     */
    boolean hidesObjects() {
        return attempts >= PERSISTENT_ATTEMPTS
                && !(cause instanceof ApiClientException e && e.isNotFound());
    }
}
