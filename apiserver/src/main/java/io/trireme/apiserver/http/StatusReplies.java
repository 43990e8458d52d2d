package io.trireme.apiserver.http;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.StatusObject;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.WarningHeader;
import io.trireme.serving.http.FailureReplies;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * The one place where failures become replies: a {@code Status} object, the right code, and
 * Retry-After where a repetition may help.
 */
public final class StatusReplies implements FailureReplies {
    private static final Logger LOG = LoggerFactory.getLogger(StatusReplies.class);

    /** How long clients wait before they repeat what an overloaded or leaderless store refused. */
    private static final int RETRY_AFTER_SECONDS = 1;

    /** The reply to a failed request; logs the failures that nobody expects, once. */
    @Override
    public ApiReply of(Throwable failure, ApiRequest request) {
        var status =
                switch (failure) {
                    case ApiStatusException refused -> refused.status();
                    case StoreException store -> of(store);
                    case InterruptedException _ -> timeout();
                    case Throwable unexpected -> unexpected(unexpected, request);
                };
        return failure instanceof ApiStatusException refused
                ? WarningHeader.addTo(of(status, request), refused.warnings())
                : of(status, request);
    }

    @Override
    public ApiReply of(ApiStatus status, ApiRequest request) {
        var reply = ObjectReplies.of(status.code(), StatusObject.failure(status), request);
        int retryAfterSeconds =
                status.details().map(ApiStatus.Details::retryAfterSeconds).orElse(0);
        return retryAfterSeconds > 0
                ? new ApiReply.Full(
                        reply.status(),
                        reply.headers().and("Retry-After", Integer.toString(retryAfterSeconds)),
                        reply.body())
                : reply;
    }

    private static ApiStatus of(StoreException failure) {
        return switch (failure) {
            case StoreException.Unavailable unavailable ->
                    ApiStatus.unavailable(
                            "the store cannot serve now: " + unavailable.getMessage(),
                            RETRY_AFTER_SECONDS);
            case StoreException.Overloaded overloaded ->
                    ApiStatus.tooManyRequests(
                            "Too many requests, please try again later: "
                                    + overloaded.getMessage());
            case StoreException.OutcomeUnknown unknown ->
                    timeout(
                            "Timeout: the write may or may not have been applied: "
                                    + unknown.getMessage());
            case StoreException.TooLarge large -> ApiStatus.tooLarge(large.getMessage());
            case StoreException.AnswerTooLarge large -> ApiStatus.tooLarge(large.getMessage());
            case StoreException.NoSpace _ -> full();
        };
    }

    /**
     * 507, where Kubernetes has only an internal error. Without Retry-After: clients would wait
     * long for what may need somebody's deletes, instead of saying it.
     */
    private static ApiStatus full() {
        return new ApiStatus(
                507,
                "InsufficientStorage",
                "the store has reached its quota: delete objects until it is below 90% of the quota, or raise quota-backend-bytes on all servers; reads and deletes still work",
                Optional.empty());
    }

    /** 504 for a request that took longer than a request may. */
    public static ApiStatus timeout() {
        return timeout("Timeout: request did not complete within the allotted timeout");
    }

    private static ApiStatus timeout(String message) {
        return new ApiStatus(504, "Timeout", message, Optional.of(details(0)));
    }

    private static ApiStatus.Details details(int retryAfterSeconds) {
        return new ApiStatus.Details("", "", "", "", List.of(), retryAfterSeconds);
    }

    private static ApiStatus unexpected(Throwable failure, ApiRequest request) {
        LOG.atError()
                .addKeyValue("method", request.method())
                .addKeyValue("path", request.path())
                .addKeyValue("requestId", requestId(request))
                .setCause(failure)
                .log("request failed unexpectedly");
        return ApiStatus.internal("see the server's log for request " + requestId(request));
    }

    private static String requestId(ApiRequest request) {
        return request.headers().first("Audit-Id").orElse("unknown");
    }
}
