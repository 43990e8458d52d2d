package io.trireme.serving.http;

import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;

/** The form in which a server reports failed requests, including those that hit a limit. */
public interface FailureReplies {
    /** The reply to a request whose handling threw. Logs failures that are not expected. */
    ApiReply of(Throwable failure, ApiRequest request);

    /** The reply to a request that is rejected. */
    ApiReply of(ApiStatus status, ApiRequest request);
}
