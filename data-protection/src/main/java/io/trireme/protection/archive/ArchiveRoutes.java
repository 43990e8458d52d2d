package io.trireme.protection.archive;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.config.feature.Feature;

import tools.jackson.databind.json.JsonMapper;

import java.util.Map;

/** The routes of {@code trireme backup} for the archive, guarded by RBAC as non-resource paths. */
public record ArchiveRoutes(Archive archive) implements Feature {
    /** GET returns this server's {@link ArchiveStatus}. */
    public static final String STATUS = "/trireme/v1/archive";

    /** POST begins a purge on all servers and off site, and returns its revision. */
    public static final String PURGE = "/trireme/v1/archive/purge";

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case STATUS, PURGE -> handle(request);
                    default -> others.handle(request, info, user);
                };
    }

    private ApiReply handle(ApiRequest request) {
        boolean purge = request.path().equals(PURGE);
        if (!request.method().equals(purge ? "POST" : "GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        if (purge && request.body().length > 0) {
            throw new ApiStatusException(ApiStatus.badRequest("the body must be empty"));
        }
        Object document = purge ? Map.of("revision", archive.purge().value()) : archive.status();
        return ApiReply.json(JsonMapper.shared().writeValueAsBytes(document));
    }
}
