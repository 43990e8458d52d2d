package io.trireme.apiserver.chain;

import io.trireme.api.GroupResource;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.common.overload.RetryAfter;
import io.trireme.serving.http.RequestHandler.Place;

import java.security.PublicKey;
import java.security.cert.Certificate;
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
    private final Map<Credential, String> users = LruMaps.atMost(REMEMBERED_MAX);

    private final Map<FlowKey, RetryAfter> rejections = LruMaps.atMost(REMEMBERED_MAX);

    /**
     * No user can put a limit on another, and a slow webhook limits no other resource.
     *
     * @param caller a user's name, or a credential that has not been authenticated yet
     * @param target a hash of the verb and the resource, whose names may be of any length
     */
    private record FlowKey(Object caller, int target) {}

    /**
     * @param key the TLS handshake has proved that the caller has it, and limits its size
     * @param headers a digest, so that no token is kept; empty if the request has none of them
     */
    private record Credential(Optional<PublicKey> key, String headers) {
        static Credential of(ApiRequest request) {
            String headers =
                    String.join(
                            "\n",
                            request.headers().first("Authorization").orElse(""),
                            request.headers().first("Impersonate-User").orElse(""),
                            BearerProtocol.token(request).orElse(""));
            return new Credential(
                    request.clientCertificate().map(Certificate::getPublicKey),
                    headers.isBlank() ? "" : Sha256.hex(headers));
        }
    }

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
        if (!info.resourceRequest() || info.longRunning() || isLease(info)) {
            return Optional.empty();
        }
        var ticket = shedder.enter(flow(request, info), sizeBytes(request));
        return Optional.of(
                new Place(
                        ticket,
                        Math.min(waitMaxNanos, ticket.rejectionNanos().orElse(waitMaxNanos))));
    }

    void authenticated(ApiRequest request, User user) {
        if (LoadShedder.findCurrent().map(Ticket::flowKey).orElse(null) instanceof FlowKey flow
                && flow.caller().equals(user.name())) {
            return;
        }
        var credential = Credential.of(request);
        if (!user.name().equals(users.get(credential))) {
            users.put(credential, user.name());
        }
    }

    /** Records that a limit has rejected a request, and returns its {@link RetryAfter}. */
    int rejected(ApiRequest request, RequestInfo info) {
        LoadShedder.findCurrent().ifPresent(Ticket::rejected);
        long now = nanoTime.getAsLong();
        return isLease(info)
                ? 1
                : rejections
                        .computeIfAbsent(flow(request, info), _ -> new RetryAfter(now))
                        .next(now);
    }

    private static boolean isLease(RequestInfo info) {
        return info.groupResource().equals(LEASES);
    }

    private static int sizeBytes(ApiRequest request) {
        int[] size = {
            request.body().length + request.path().length() + request.query().raw().length()
        };
        request.headers().forEach((name, value) -> size[0] += name.length() + value.length());
        return size[0];
    }

    private FlowKey flow(ApiRequest request, RequestInfo info) {
        var credential = Credential.of(request);
        return new FlowKey(
                Objects.requireNonNullElse(users.get(credential), credential),
                Objects.hash(info.verb(), info.groupResource(), info.subresource()));
    }

    /** How long this thread's request was held before it got the thread. */
    static long heldNanos() {
        return LoadShedder.findCurrent().map(Ticket::heldNanos).orElse(0L);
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
