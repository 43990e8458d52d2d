package io.trireme.serving.http;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.serving.TextReply;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Failure replies in plain text, for servers that do not serve the Kubernetes API. */
public final class PlainTextFailures implements FailureReplies {
    private static final Logger LOG = LoggerFactory.getLogger(PlainTextFailures.class);

    @Override
    public ApiReply of(Throwable failure, ApiRequest request) {
        if (failure instanceof ApiStatusException rejected) {
            return of(rejected.status(), request);
        }
        LOG.atError()
                .addKeyValue("method", request.method())
                .addKeyValue("path", request.path())
                .setCause(failure)
                .log("request failed unexpectedly");
        return TextReply.of(500, "Internal Server Error\n");
    }

    @Override
    public ApiReply of(ApiStatus status, ApiRequest request) {
        return TextReply.of(status.code(), status.message());
    }
}
