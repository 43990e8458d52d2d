package io.trireme.operations.settings;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.config.SettingsReport;
import io.trireme.config.admin.JsonRoute;

import java.util.Optional;
import java.util.SortedMap;

/** Serves a {@link SettingsView.Document}, guarded by RBAC as a non-resource path. */
public record SettingsRoute(SettingsFollower follower, SettingsOperation.Reports reports) {
    public static final String PATH = "/trireme/v1/settings";

    public SettingsView view(SortedMap<String, Optional<SettingsReport>> polled) {
        return new SettingsView(follower.own().values(), polled);
    }

    /** Serves this route, and passes other requests on. */
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (!request.path().equals(PATH)) {
                return others.handle(request, info, user);
            }
            if (!request.method().equals("GET")) {
                throw new ApiStatusException(ApiStatus.methodNotAllowed());
            }
            return JsonRoute.reply(() -> view(reports.poll()).document());
        };
    }
}
