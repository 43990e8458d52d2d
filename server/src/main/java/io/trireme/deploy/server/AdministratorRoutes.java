package io.trireme.deploy.server;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;

import java.util.List;

/**
 * The routes for which the right to the path is not enough: a caller also needs every verb on every
 * resource. They can set {@code token-file}, install a package, choose a key or erase history.
 */
record AdministratorRoutes(Authorizer authorizer) {
    /** Every method but GET is guarded, at these paths and below them. */
    private static final List<String> GUARDED =
            List.of(
                    "/trireme/v1/tokens",
                    "/trireme/v1/operations",
                    "/trireme/v1/upgrade",
                    "/trireme/v1/secrets",
                    "/trireme/v1/archive");

    /** GET is guarded too, because an add-on's errors may quote a Secret. */
    private static final String ADDONS = "/trireme/v1/addons";

    /** These routes confine a node to its own tasks. */
    private static final String TASKS = "/trireme/v1/operations/tasks/";

    ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (isGuarded(request, user) && !isAdministrator(user)) {
                throw new ApiStatusException(
                        ApiStatus.bare(
                                403,
                                "Forbidden",
                                "%s requests to %s need a cluster administrator, and \"%s\" is not one"
                                        .formatted(request.method(), request.path(), user.name())));
            }
            return others.handle(request, info, user);
        };
    }

    private static boolean isGuarded(ApiRequest request, User user) {
        String path = request.path();
        if (path.startsWith(TASKS)) {
            return NodeIdentity.findName(user).isEmpty();
        }
        return path.startsWith(ADDONS)
                || (!request.method().equals("GET") && GUARDED.stream().anyMatch(path::startsWith));
    }

    private boolean isAdministrator(User user) {
        return authorizer
                .decide(new Attributes(user, "*", true, "", "*", "*", "", "", ""))
                .allowed();
    }
}
