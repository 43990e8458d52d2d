package io.trireme.server;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.config.feature.Feature;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.node.loadbalancer.AnnouncedPool;
import io.trireme.operations.addons.AddonRoutes;

import java.util.List;

/**
 * The guard of the routes for which the right to the path is not enough: a caller also needs every
 * verb on every resource. They can set {@code token-file}, install a package, copy the store or
 * erase history. Every request that is not a read is guarded unless it is excepted here, so a new
 * route starts out closed.
 */
record AdministratorRoutes(Authorizer authorizer) implements Feature {
    /**
     * These routes check their callers themselves, by a proof of the shared secrets or a node's
     * name.
     */
    private static final String JOIN = "/trireme/v1/join/";

    /** These routes confine a node to its own tasks. */
    private static final String TASKS = "/trireme/v1/operations/tasks/";

    @Override
    public ApiHandler before(ApiHandler others) {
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
        // The pool comes with the key of its election.
        if (path.startsWith(TASKS)
                || path.startsWith(VolumeWork.PREFIX)
                || path.equals(AnnouncedPool.PATH)) {
            return NodeIdentity.findName(user).isEmpty();
        }
        // An add-on's errors may quote a Secret.
        if (path.startsWith(AddonRoutes.ADDONS)) {
            return true;
        }
        return !path.startsWith(JOIN) && !List.of("GET", "HEAD").contains(request.method());
    }

    private boolean isAdministrator(User user) {
        return authorizer
                .decide(new Attributes(user, "*", true, "", "*", "*", "", "", ""))
                .allowed();
    }
}
