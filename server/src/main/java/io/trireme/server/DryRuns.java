package io.trireme.server;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.apiserver.registry.write.WriteContext;
import io.trireme.client.ApiTransport;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.store.StoreException;

import java.util.Optional;
import java.util.Set;

/**
 * A transport whose calls change nothing. They go straight to the resources, so they are neither
 * audited nor counted as requests. Their user is the server, whose writes no webhook or admission
 * policy sees.
 */
final class DryRuns {
    /** A DELETE takes its options from its body, so the query could not make it a dry run. */
    private static final Set<String> VERBS = Set.of("get", "create", "update", "patch");

    private static final QueryParameters DRY_RUN = QueryParameters.parse("dryRun=All");

    private DryRuns() {}

    static ApiTransport of(ApiHandler resources) {
        return new LoopbackTransport(
                (request, user) -> handle(resources, request, user), WriteContext.SERVER);
    }

    private static ApiReply handle(ApiHandler resources, ApiRequest asked, User user)
            throws InterruptedException {
        var request =
                new ApiRequest(
                        asked.method(),
                        asked.path(),
                        DRY_RUN,
                        asked.headers(),
                        asked.body(),
                        Optional.empty(),
                        "loopback");
        RequestInfo info = RequestInfo.of(request);
        if (!VERBS.contains(info.verb()) || !info.subresource().isEmpty()) {
            throw new IllegalArgumentException(
                    "no dry run for " + asked.method() + " " + asked.path());
        }
        try {
            return resources.handle(request, info, user);
        } catch (ApiStatusException | StoreException e) {
            return new StatusReplies().of(e, request);
        }
    }
}
