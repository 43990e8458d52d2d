package io.trireme.serving;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;

/** Plain text, as Go's {@code http.Error} and Kubernetes' health checks write it. */
public final class TextReply {
    private TextReply() {}

    public static ApiReply.Full of(int status, String text) {
        return new ApiReply.Full(
                status,
                HttpHeaders.of("Content-Type", "text/plain; charset=utf-8")
                        .and("X-Content-Type-Options", "nosniff"),
                text.getBytes(UTF_8));
    }

    /** What Go's multiplexer answers to a path that nobody serves. */
    public static ApiReply.Full pageNotFound() {
        return of(404, "404 page not found\n");
    }
}
