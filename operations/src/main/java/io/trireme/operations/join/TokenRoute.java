package io.trireme.operations.join;

import io.trireme.api.names.Names;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.common.pem.Pem;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.JsonRoute;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.ClusterPki;
import io.trireme.operations.address.Membership;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code POST /trireme/v1/tokens} creates a join token, for an administrator who lacks the pki-dir
 * that signs a server's token.
 */
public record TokenRoute(ServerConfig config, Supplier<ApiClient> admin, InstantSource clock)
        implements Feature {
    public static final String PATH = "/trireme/v1/tokens";
    private static final Duration LIFETIME_MAX = Duration.ofDays(365_000);

    /**
     * @param server whether the token also joins servers
     * @param lifetime empty for a token that never expires
     * @param node a name that the token may take over
     */
    public record Request(boolean server, Optional<Duration> lifetime, Optional<String> node) {
        /** Creates the token, and the other objects that a joining machine needs. */
        public Created create(ApiClient admin, Path pkiDir, List<HostPort> servers, Instant now)
                throws IOException, InterruptedException {
            Path ca = ClusterPki.admin(pkiDir).ca();
            JoinObjects.ensure(admin, servers.getFirst(), ca);
            JoinToken token =
                    new ClusterTokens(admin, pkiDir).create(server, lifetime.map(now::plus), node);
            return new Created(
                    token.text(), servers.stream().map(HostPort::url).toList(), Pem.readText(ca));
        }
    }

    /**
     * @param servers where a joining machine reaches the API
     * @param ca as PEM
     */
    public record Created(String token, List<URI> servers, String ca) {}

    /** Handles this route, and gives all other requests to another handler. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                request.path().equals(PATH) ? handle(request) : others.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request) throws InterruptedException {
        if (!request.method().equals("POST")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        Request body = JsonRoute.body(request, Request.class);
        if (body.node().filter(name -> !Names.dns1123Subdomain(name).isEmpty()).isPresent()) {
            throw new ApiStatusException(ApiStatus.badRequest("node must be a node's name"));
        }
        if (body.lifetime()
                .filter(time -> !time.isPositive() || time.compareTo(LIFETIME_MAX) > 0)
                .isPresent()) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("lifetime must be positive, and under 1000 years"));
        }
        var servers = List.of(Membership.advertisedApi(config));
        try {
            return JsonRoute.reply(
                    () -> body.create(admin.get(), config.pkiDir(), servers, clock.instant()));
        } catch (ApiClientException e) {
            throw new ApiStatusException(e.status());
        }
    }
}
