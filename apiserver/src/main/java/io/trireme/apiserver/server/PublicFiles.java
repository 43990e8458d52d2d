package io.trireme.apiserver.server;

import io.trireme.apiserver.ApiReply;

import java.util.Optional;

/**
 * Files that anyone may read. Their requests skip authentication, audit, flow control and
 * authorization, so a sign-in page loads even where anonymous requests are off.
 */
@FunctionalInterface
public interface PublicFiles {
    /** Returns the response, or nothing if the request is for the API. */
    Optional<ApiReply.Full> find(String method, String path);
}
