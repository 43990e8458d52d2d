package io.trireme.apiserver.chain;

import io.trireme.api.GroupResource;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.flowcontrol.FlowControl;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.common.overload.RetryAfter;
import io.trireme.serving.http.RequestHandler.Place;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The step that sheds requests whose clients give up, before they have a thread or a user. Priority
 * and fairness cannot do that: its seats are fixed, and a small server takes seconds to serve them
 * all.
 */
final class LoadShedding {
    private static final GroupResource LEASES = new GroupResource("coordination.k8s.io", "leases");

    private static final int REMEMBERED_MAX = 4_096;

    private final LoadShedder shedder;
    private final LongSupplier nanoTime;
    private final long waitMaxNanos;

    /** The user of each recent credential, so that the pods of one ServiceAccount share flows. */
    private final Map<Integer, String> users = LruMaps.atMost(REMEMBERED_MAX);

    private final Map<FlowKey, RetryAfter> rejections = LruMaps.atMost(REMEMBERED_MAX);

    /**
     * No user can put a limit on another, and a slow webhook limits no other resource.
     *
     * @param caller a user's name, or a credential that has not been authenticated yet
     */
    private record FlowKey(
            Object caller, String verb, GroupResource resource, String subresource) {}

    LoadShedding(RequestLimits limits, LabelledMetrics metrics, LongSupplier nanoTime) {
        var shed =
                metrics.counter(
                        "trireme_apiserver_shed_requests_total",
                        "Requests that were dropped before they had any effect.");
        shed.initialize();
        this.nanoTime = nanoTime;
        this.shedder = new LoadShedder(nanoTime, shed::increment);
        this.waitMaxNanos = limits.queueWaitMax().toNanos();
    }

    /** Returns a request's place, unless it is exempt. */
    Optional<Place> enter(ApiRequest request, RequestInfo info) {
        // Even a late renewal of a Lease shows that its holder is alive.
        if (!info.resourceRequest() || info.longRunning() || info.groupResource().equals(LEASES)) {
            return Optional.empty();
        }
        var ticket = shedder.enter(flow(request, info), request.body().length);
        return Optional.of(
                new Place(
                        ticket,
                        Math.min(waitMaxNanos, ticket.rejectionNanos().orElse(waitMaxNanos))));
    }

    void authenticated(ApiRequest request, User user) {
        int credential = credential(request);
        if (!user.name().equals(users.get(credential))) {
            users.put(credential, user.name());
        }
    }

    /** The rejection of a request by any limit, with its flow's {@link RetryAfter}. */
    ApiStatus reject(ApiRequest request, RequestInfo info) {
        long now = nanoTime.getAsLong();
        return FlowControl.tooManyRequests(
                rejections
                        .computeIfAbsent(flow(request, info), _ -> new RetryAfter(now))
                        .next(now));
    }

    private FlowKey flow(ApiRequest request, RequestInfo info) {
        Integer credential = credential(request);
        return new FlowKey(
                Objects.requireNonNullElse(users.get(credential), credential),
                info.verb(),
                info.groupResource(),
                info.subresource());
    }

    /** A hash, so that no token is kept. A collision only makes two callers share a limit. */
    private static int credential(ApiRequest request) {
        return Objects.hash(
                request.clientCertificate(),
                request.headers().first("Authorization"),
                request.headers().first("Impersonate-User"));
    }

    /** Whether this thread's request was shed, or its client has given up. */
    static boolean mustDrop() {
        return LoadShedder.findCurrent().map(Ticket::shedIfAbandoned).orElse(false);
    }

    /**
     * Frees the place of this thread's request, which a slow reader of its response must not keep.
     */
    static void leave() {
        LoadShedder.findCurrent().ifPresent(Ticket::close);
    }
}
