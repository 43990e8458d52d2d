package io.trireme.node.kubelet.server;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;

/** The exceptions that become this server's plain text error replies. */
final class Rejections {
    private Rejections() {}

    static ApiStatusException of(int code, String message) {
        return new ApiStatusException(ApiStatus.bare(code, "", message));
    }

    static ApiStatusException pageNotFound() {
        return of(404, "404 page not found\n");
    }
}
