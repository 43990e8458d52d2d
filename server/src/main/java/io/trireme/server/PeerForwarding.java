package io.trireme.server;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.aggregation.IdentityHeaders;
import io.trireme.apiserver.upstream.AllowedDestinations;
import io.trireme.apiserver.upstream.ClientIdentity;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.apiserver.upstream.Upstream;
import io.trireme.apiserver.upstream.UpstreamConfig;
import io.trireme.apiserver.upstream.UpstreamTls;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ErrorResponseException;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.ClusterPki;
import io.trireme.operations.rotation.CredentialRoute;
import io.trireme.serving.client.UpstreamException;
import io.trireme.store.Members;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Forwards a request under {@code /trireme/} to the member that its {@link
 * AdminClient#SERVER_HEADER} names, for a client that reaches only a load balancer. It needs no
 * quorum.
 *
 * <p>This server has authorized the request. It impersonates the caller, so the other server
 * authorizes the same user again, and the request gains no rights.
 */
final class PeerForwarding implements Feature {
    private static final String FORWARDED = "Trireme-Forwarded-By";

    /** Every API server's certificate has this name, and no node's. */
    private static final String API_SERVER_NAME = "kubernetes.default.svc";

    private final ServerConfig config;
    private final Members members;
    private final Function<Members.Member, Optional<HostPort>> apis;
    private final Upstream upstream;

    PeerForwarding(
            ServerConfig config,
            Members members,
            Function<Members.Member, Optional<HostPort>> apis,
            MetricRegistry metrics) {
        this.config = config;
        this.members = members;
        this.apis = apis;
        // The allowed networks restrict addresses from objects. These come from the Raft
        // membership.
        var anywhere = AllowedDestinations.of(List.of("0.0.0.0/0", "::/0"));
        this.upstream = new Upstream(UpstreamConfig.defaults().withAllowed(anywhere), metrics);
    }

    @Override
    public ApiHandler before(ApiHandler own) {
        return (request, info, user) -> {
            String server =
                    request.headers().first(AdminClient.SERVER_HEADER).orElse(config.name());
            return naming(
                    server,
                    server.equals(config.name())
                            ? own.handle(request, info, user)
                            : forward(request, user, server));
        };
    }

    private ApiReply forward(ApiRequest request, User user, String server)
            throws InterruptedException {
        if (user.in(User.UNAUTHENTICATED)) {
            throw failure(403, "Forbidden", "anonymous requests are not forwarded");
        }
        // The other server would take this server's administrator certificate for the caller's.
        if (request.path().equals(CredentialRoute.PATH)) {
            throw failure(
                    400,
                    "BadRequest",
                    "a request about the caller's credentials cannot be forwarded");
        }
        if (request.headers().has(FORWARDED)) {
            throw failure(
                    421,
                    "MisdirectedRequest",
                    config.name() + " responds at the API address of " + server);
        }
        var headers =
                IdentityHeaders.impersonating(user)
                        .and(AdminClient.SERVER_HEADER, server)
                        .and(FORWARDED, config.name());
        try {
            return upstream.forward(
                    request,
                    new Forwarding(
                            destination(server),
                            target(request),
                            headers,
                            Optional.empty(),
                            false));
        } catch (UpstreamException e) {
            boolean refused = e.getMessage().endsWith("connection refused");
            throw failure(
                    502,
                    refused ? ErrorResponseException.CONNECTION_REFUSED : "BadGateway",
                    "%s got no response from %s: %s"
                            .formatted(config.name(), server, e.getMessage()));
        } catch (IOException | ConfigException | IllegalArgumentException e) {
            throw failure(
                    503,
                    "ServiceUnavailable",
                    "%s cannot forward to %s: %s".formatted(config.name(), server, e.getMessage()));
        }
    }

    private static String target(ApiRequest request) {
        try {
            String path = new URI(null, null, request.path(), null).toASCIIString();
            return request.query().raw().isEmpty() ? path : path + "?" + request.query().raw();
        } catch (URISyntaxException e) {
            throw new ApiStatusException(ApiStatus.badRequest(e.getMessage()));
        }
    }

    /**
     * Takes only the port from the member's Lease, which a user may be able to edit. Reads the
     * certificates each time, because they are rotated.
     */
    private Destination destination(String server) throws IOException {
        Members.Member member =
                members.all().stream()
                        .filter(one -> one.id().equals(server))
                        .findAny()
                        .orElseThrow(() ->
                                failure(404, "NotFound", "the cluster has no server " + server));
        HostPort peer =
                HostPort.parse(member.address())
                        .orElseThrow(() -> new IOException("its address is unknown"));
        var admin = ClusterPki.admin(config.pkiDir()).require("copy the operator's admin.* there");
        var identity =
                new ClientIdentity(
                        Pem.certificates(Files.readAllBytes(admin.certificate())),
                        Pem.privateKey(Files.readAllBytes(admin.key())));
        var tls =
                UpstreamTls.verifying(
                        Pem.certificates(Files.readAllBytes(admin.ca())), Optional.of(identity));
        return Destination.https(
                peer.host(),
                apis.apply(member).orElse(config.apiAdvertise()).port(),
                tls.withServerName(API_SERVER_NAME));
    }

    private static ApiReply naming(String server, ApiReply reply) {
        if (reply.headers().has(AdminClient.SERVER_HEADER)) {
            return reply;
        }
        var headers = reply.headers().and(AdminClient.SERVER_HEADER, server);
        return switch (reply) {
            case ApiReply.Full full -> new ApiReply.Full(full.status(), headers, full.body());
            case ApiReply.Streaming stream ->
                    new ApiReply.Streaming(stream.status(), headers, stream.writer());
            case ApiReply.Messages _, ApiReply.Upgrade _ -> reply;
        };
    }

    private static ApiStatusException failure(int code, String reason, String message) {
        return new ApiStatusException(ApiStatus.bare(code, reason, message));
    }
}
