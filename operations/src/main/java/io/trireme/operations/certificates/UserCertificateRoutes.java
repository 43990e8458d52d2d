package io.trireme.operations.certificates;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.UserCertificates;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.feature.Feature;
import io.trireme.store.ClusterVersion;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * The routes that list and revoke users' certificates.
 *
 * @param version the cluster's, since a server of an earlier release would ignore a revocation
 */
public record UserCertificateRoutes(UserRecords records, Supplier<ClusterVersion> version)
        implements Feature {
    /** GET returns a {@link Listing}. */
    public static final String USERS = "/trireme/v1/certificates/users";

    /** POST takes a {@link Revocation}, needs an administrator, and returns the user's record. */
    public static final String REVOKE = USERS + "/revoke";

    public record Listing(List<UserCertificates> users) {}

    public record Revocation(String user) {}

    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                switch (request.path()) {
                    case USERS, REVOKE -> JsonRoute.reply(() -> handle(request, user));
                    default -> others.handle(request, info, user);
                };
    }

    private Object handle(ApiRequest request, User caller)
            throws IOException, InterruptedException {
        try {
            return switch (request.method() + " " + request.path()) {
                case "GET " + USERS -> new Listing(records.list());
                case "POST " + REVOKE ->
                        revoke(JsonRoute.body(request, Revocation.class).user(), caller);
                default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
            };
        } catch (ApiClientException | ApiUnreachableException e) {
            throw new IOException(
                    "cannot use the records in "
                            + UserCertificates.NAMESPACE
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private UserCertificates revoke(String user, User caller) throws InterruptedException {
        if (user.isBlank()) {
            throw new ApiStatusException(ApiStatus.badRequest("the user must not be empty"));
        }
        if (!UserCertificates.isRevocable(user)) {
            throw new RejectedException(
                    "the cluster itself uses the name \""
                            + user
                            + "\". Delete a Node to revoke its certificates, and run `trireme certificates rotate-ca` for any other");
        }
        if (user.equals(caller.name()) || user.equals(caller.impersonator())) {
            throw new RejectedException(
                    "you would lock yourself out; run the command as another administrator, or as root on a server");
        }
        if (!version.get().isAtLeast(ClusterVersion.REVOKED_USERS)) {
            throw new RejectedException(
                    "a server of the earlier release would ignore the revocation; run `trireme upgrade finish` first");
        }
        return records.revoke(user);
    }
}
