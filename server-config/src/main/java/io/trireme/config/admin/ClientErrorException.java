package io.trireme.config.admin;

import io.trireme.api.status.ApiStatus;

/** A 4xx response to a request that it would not help to repeat. */
public final class ClientErrorException extends ErrorResponseException {
    private static final long serialVersionUID = 1L;

    ClientErrorException(ApiStatus status) {
        super(status);
    }
}
