package io.trireme.operations.virtualip;

import io.trireme.api.names.IpAddress;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.node.loadbalancer.AnnouncedPool;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;

/** The route at which agents read {@code load-balancer-pool}. RBAC has authorized the request. */
public record PoolRoute(ServerConfig config) implements Feature {
    /** A handler of this route that passes all other paths on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (!request.path().equals(AnnouncedPool.PATH)) {
                return others.handle(request, info, user);
            }
            if (!request.method().equals("GET")) {
                throw new ApiStatusException(ApiStatus.methodNotAllowed());
            }
            return ApiReply.json(pool().toJson());
        };
    }

    private AnnouncedPool pool() {
        var spans =
                config.network().loadBalancerPool().stream()
                        .flatMap(pool -> pool.spans().stream())
                        .map(span -> new AnnouncedPool.Span(inet(span.first()), inet(span.last())))
                        .toList();
        try {
            return new AnnouncedPool(spans, ElectionKeys.ofServices(config));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InetAddress inet(IpAddress address) {
        return InetAddress.ofLiteral(address.canonical());
    }
}
