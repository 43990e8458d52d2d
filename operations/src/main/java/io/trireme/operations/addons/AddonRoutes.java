package io.trireme.operations.addons;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.feature.Feature;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The routes of add-ons. The server passes only an administrator's requests to them. */
public record AddonRoutes(Addons addons) implements Feature {
    /**
     * GET returns the {@link Listing}. So does POST, after it has stored a {@link
     * Change.Submission}.
     */
    public static final String ADDONS = "/trireme/v1/addons";

    /** POST returns the {@link Change.Plan} of a {@link Change}, and changes nothing. */
    public static final String PLAN = ADDONS + "/plan";

    /** POST returns the {@link Context} of a {@link Named} add-on, which need not exist. */
    public static final String CONTEXT = ADDONS + "/context";

    /** An add-on's name. */
    public record Named(String name) {}

    /**
     * The facts that a command needs before it reads files or renders a chart.
     *
     * @param installed whether it exists, and no install hook is unfinished
     * @param hasValues whether release 0.4.0 rendered its chart with values
     * @param outdatedServers always empty; the command of release 0.4.0 requires it
     * @param manifests packed; empty text for a Helm release or none, and absent in the response of
     *     release 0.4.0
     */
    public record Context(
            Optional<String> namespace,
            boolean installed,
            boolean hasValues,
            List<String> outdatedServers,
            Optional<String> manifests) {}

    /** All add-ons, by name. */
    public record Listing(List<AddonStatus> addons) {}

    /** Serves these routes, and passes other requests on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case ADDONS, PLAN, CONTEXT -> JsonRoute.reply(() -> handle(request, user));
                    default -> others.handle(request, info, user);
                };
    }

    private Object handle(ApiRequest request, User user) throws IOException, InterruptedException {
        return switch (request.method() + " " + request.path()) {
            case "GET " + ADDONS -> new Listing(addons.list());
            case "POST " + PLAN -> addons.plan(JsonRoute.body(request, Change.class));
            case "POST " + CONTEXT -> addons.context(JsonRoute.body(request, Named.class).name());
            case "POST " + ADDONS -> {
                addons.submit(JsonRoute.body(request, Change.Submission.class), user.name());
                yield new Listing(addons.list());
            }
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }
}
