package io.trireme.apiserver.chain;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoDuration;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.TimeLeft;
import io.trireme.apiserver.User;
import io.trireme.apiserver.WaitingTime;
import io.trireme.apiserver.WarningHeader;
import io.trireme.apiserver.audit.Auditor;
import io.trireme.apiserver.audit.RequestAudit;
import io.trireme.apiserver.flowcontrol.FlowControl;
import io.trireme.apiserver.flowcontrol.Permit;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.serving.ClientCertificates;
import io.trireme.serving.http.RequestHandler;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The path of a request: info → load shedding → authentication → audit → impersonation → flow
 * control → authorization → handler. Failures of every step become replies here, by {@link
 * StatusReplies}.
 */
public final class RequestChain implements RequestHandler, AutoCloseable {
    private static final String AUDIT_ID = "Audit-Id";
    private static final String CACHE_CONTROL = "Cache-Control";

    private static final int AUDIT_ID_LENGTH_MAX = 256;

    private final Authentication authentication;
    private final OpenStreams streams;
    private final Authorizer authorizer;
    private final Auditor auditor;
    private final Impersonation impersonation;
    private final LoadShedding shedding;
    private final FlowControl flowControl;
    private final ConcurrencyLimit concurrency;
    private final Authorization authorization;
    private final ApiHandler handler;
    private final Predicate<RequestInfo> isServed;
    private final Predicate<String> passedOn;
    private final RequestDeadlines deadlines;
    private final RequestMetrics metrics;
    private final StatusReplies failures;
    private final InstantSource clock;

    /**
     * Guarded by itself. A client may choose its ID, so a secure generator would protect nothing.
     */
    private final SplittableRandom auditIds;

    /**
     * What the chain is made of.
     *
     * @param handler answers what was let through
     * @param isServed whether a resource is served in this version, with this subresource. Other
     *     names are the client's choice, and must not become metric labels
     * @param passedOn whether another server answers requests for this target (path and query, as
     *     sent), beside those of {@link RequestInfo#isStream}; their bodies are not read here
     */
    public record Parts(
            ClientCertificates certificates,
            NodeRevocation revocation,
            UserRevocation users,
            BearerTokens tokens,
            Authorizer authorizer,
            RequestLimits limits,
            ApiHandler handler,
            Predicate<RequestInfo> isServed,
            Predicate<String> passedOn,
            LabelledMetrics metrics,
            StatusReplies failures,
            InstantSource clock,
            RandomGenerator random) {}

    public RequestChain(Parts parts, Auditor auditor) {
        this.auditor = auditor;
        this.authentication =
                new Authentication(
                        parts.certificates(),
                        parts.revocation(),
                        parts.users(),
                        parts.tokens(),
                        parts.clock());
        this.authorizer = parts.authorizer();
        this.streams = new OpenStreams(parts.revocation(), parts.users(), authorizer);
        this.impersonation = new Impersonation(parts.authorizer());
        this.flowControl =
                new FlowControl(
                        parts.limits().seats(),
                        parts.limits().queueWaitMax(),
                        parts.handler()::objectCount,
                        parts.metrics());
        this.shedding = new LoadShedding(parts.limits(), parts.metrics(), System::nanoTime);
        this.concurrency = new ConcurrencyLimit(parts.limits(), parts.metrics());
        this.authorization = new Authorization(parts.authorizer());
        this.handler = parts.handler();
        this.isServed = parts.isServed();
        this.passedOn = parts.passedOn();
        this.deadlines = new RequestDeadlines(parts.limits().requestMax());
        this.metrics = new RequestMetrics(parts.metrics());
        this.failures = parts.failures();
        this.clock = parts.clock();
        this.auditIds = new SplittableRandom(parts.random().nextLong());
    }

    /** Applies the default configuration until it is given another. */
    public FlowControl flowControl() {
        return flowControl;
    }

    public WatchCounts watches() {
        return concurrency.watches();
    }

    /**
     * Sets a check that gets each authenticated node's name and request, and may throw a status.
     */
    public void requireOfNodes(BiConsumer<String, ApiRequest> precondition) {
        authentication.requireOfNodes(precondition);
    }

    @Override
    public Optional<Place> enter(ApiRequest request) {
        RequestInfo info;
        try {
            info = RequestInfo.of(request);
        } catch (RuntimeException _) {
            return Optional
                    .empty(); // It fails again on its thread, which responds with the reason.
        }
        return shedding.enter(request, info);
    }

    /** From the wire: whoever it is has to show it. */
    @Override
    public void handle(ApiRequest request, Target target) throws IOException, InterruptedException {
        request.clientCertificate()
                .ifPresent(
                        certificate -> metrics.certificatePresented(certificate, clock.millis()));
        serve(request, target, authentication::authenticate, false);
    }

    /**
     * From within the process: the caller is known, and everything else applies as to all others.
     * The limits are held until the reply is made; its body is written by the caller.
     */
    public ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        var reply = new ApiReply[1];
        try {
            serve(request, made -> reply[0] = made, _ -> user, true);
        } catch (IOException e) {
            throw new IllegalStateException("nothing is sent here", e);
        }
        return reply[0];
    }

    private interface Identity {
        User of(ApiRequest request) throws InterruptedException;
    }

    private void serve(ApiRequest request, Target target, Identity identity, boolean inProcess)
            throws IOException, InterruptedException {
        long heldNanos = inProcess ? 0 : LoadShedding.heldNanos();
        long start = System.nanoTime() - heldNanos;
        var waits = new WaitingTime(heldNanos);
        String id = auditId(request);
        RequestInfo info;
        try {
            info = RequestInfo.of(request);
        } catch (RuntimeException e) {
            target.send(withId(failures.of(e, named(request, id)), id, UnaryOperator.identity()));
            return;
        }
        boolean served = info.resourceRequest() && isServed.test(info);
        if (!inProcess && LoadShedding.mustDrop()) {
            var rejection = rejection(FlowControl.tooManyRequests(), request, info);
            metrics.terminated(request, info, served, rejection.status());
            metrics.done(request, info, served, rejection.status(), heldNanos, waits);
            target.send(withId(rejection, id, UnaryOperator.identity()));
            return;
        }
        int code = 0;
        var audit = auditor.begin(id, request, info);
        boolean bodyPending = false;
        try (var held = new Held(inProcess ? Optional.empty() : Optional.of(target))) {
            var answer =
                    audit.responding(
                            waits.collect(
                                    () -> answer(named(request, id), info, identity, held, audit)));
            var reply =
                    withId(
                            WarningHeader.addTo(answer, audit.token().warnings()),
                            id,
                            held.flowHeaders);
            code = reply.status();
            if (!inProcess) {
                LoadShedding.leave();
            }
            if (held.terminated) {
                metrics.terminated(request, info, served, code);
            }
            bodyPending = inProcess && reply instanceof ApiReply.Streaming;
            if (info.longRunning() && !(reply instanceof ApiReply.Full)) {
                metrics.watching(request, info, served, 1);
                try {
                    target.send(reply);
                } finally {
                    metrics.watching(request, info, served, -1);
                }
            } else {
                target.send(reply);
            }
        } finally {
            if (info.longRunning()) {
                streams.remove(target);
            }
            if (!bodyPending) {
                audit.complete();
            }
            metrics.done(request, info, served, code, System.nanoTime() - start, waits);
        }
    }

    @Override
    public boolean takesBodyAsItComes(String target) {
        return RequestInfo.isStream(target) || passedOn.test(target);
    }

    /** A request's network client, and its permit and flow control headers once it has them. */
    private static final class Held implements AutoCloseable {
        private final Optional<Target> client;
        private Permit permit = Permit.NONE;
        private UnaryOperator<HttpHeaders> flowHeaders = UnaryOperator.identity();

        /** The handler has the request, so a 429 is no longer one of flow control. */
        private boolean admitted;

        /** The request was rejected by flow control, or has reached its deadline. */
        private boolean terminated;

        Held(Optional<Target> client) {
            this.client = client;
        }

        @Override
        public void close() {
            permit.close();
        }
    }

    private ApiReply answer(
            ApiRequest request,
            RequestInfo info,
            Identity identity,
            Held held,
            RequestAudit audit) {
        var deadline = endless(info) ? deadlines.none() : deadlines.guard();
        try (deadline) {
            var caller = audit.token().collect(() -> identity.of(request));
            audit.authenticated(caller);
            if (info.longRunning()) {
                held.client.ifPresent(client -> streams.followCredential(client, caller, request));
            }
            long heldNanos = held.client.isPresent() ? LoadShedding.heldNanos() : 0;
            findTimeout(request, info)
                    .ifPresent(timeout -> deadline.shorten(timeout.minusNanos(heldNanos)));
            return ScopedValue.where(TimeLeft.CURRENT, deadline)
                    .call(() ->
                            audit.annotations()
                                    .collect(() ->
                                            authorizeAndHandle(
                                                    request, info, caller, held, audit)));
        } catch (RuntimeException | InterruptedException e) {
            var reply = failures.of(e, request);
            boolean late = deadline.hasExpired();
            boolean rejected = reply.status() == 429 && !held.admitted;
            held.terminated = late || e instanceof InterruptedException || rejected;
            if (rejected && held.client.isPresent() && e instanceof ApiStatusException limit) {
                reply = rejection(limit, request, info);
            }
            if (reply.status() == 500 && !(e instanceof ApiStatusException)) {
                audit.panicked();
            }
            // The store, authorizers and conversions report an interrupt as a failure of their own.
            return late && reply.status() != 504
                    ? failures.of(StatusReplies.timeout(), request)
                    : reply;
        }
    }

    private ApiReply rejection(ApiStatusException limit, ApiRequest request, RequestInfo info) {
        return failures.of(
                ApiStatus.tooManyRequests(
                        limit.status().message(), shedding.rejected(request, info)),
                request);
    }

    /** A long-running request has no deadline, and a proxy passes the parameter on. */
    private static Optional<Duration> findTimeout(ApiRequest request, RequestInfo info) {
        String timeout = request.query().text("timeout");
        if (timeout.isEmpty() || info.longRunning()) {
            return Optional.empty();
        }
        var problem = GoDuration.findProblem(timeout);
        if (problem.isPresent()) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(
                            "invalid timeout specified in the request URL - " + problem.get()));
        }
        return Optional.of(GoDuration.parse(timeout)).filter(Duration::isPositive);
    }

    private ApiReply authorizeAndHandle(
            ApiRequest request, RequestInfo info, User caller, Held held, RequestAudit audit)
            throws InterruptedException {
        var impersonated = impersonation.resolve(request, info, caller);
        impersonated.ifPresent(audit::impersonated);
        var user = impersonated.map(one -> one.user().impersonatedBy(caller)).orElse(caller);
        var route = flowControl.classify(info, user);
        held.flowHeaders = route::addTo;
        if (held.client.isPresent()) {
            shedding.authenticated(request, user);
        }
        held.permit = concurrency.enter(route, request, info, user);
        if (LoadShedding.mustDrop()) {
            throw FlowControl.tooManyRequests();
        }
        try (var _ = concurrency.enterSetup(route, request, info, user)) {
            var attributes = Attributes.of(info, user, request.query());
            if (info.isWatch() && held.client.isPresent()) {
                long policy = authorizer.policyVersion();
                authorization.check(attributes);
                streams.followRight(held.client.get(), attributes, policy);
            } else {
                authorization.check(attributes);
            }
            audit.authorized();
            held.admitted = true;
            return handler.handle(BearerProtocol.takenFrom(request), info, user);
        }
    }

    /**
     * As in Kubernetes, a client or a proxy may choose the ID, to follow a request across servers.
     */
    private String auditId(ApiRequest request) {
        return request.headers()
                .first(AUDIT_ID)
                .filter(id -> !id.isEmpty() && id.length() <= AUDIT_ID_LENGTH_MAX)
                .orElseGet(this::randomId);
    }

    private String randomId() {
        UUID id;
        synchronized (auditIds) {
            id = new UUID(auditIds.nextLong(), auditIds.nextLong());
        }
        return id.toString();
    }

    /** A watch's reply begins within the deadline; what is passed on has none. */
    private static boolean endless(RequestInfo info) {
        return info.longRunning() && !info.isWatch();
    }

    /** The request carries its name on, so that logs and replies agree on it. */
    private static ApiRequest named(ApiRequest request, String id) {
        return request.headers().first(AUDIT_ID).filter(id::equals).isPresent()
                ? request
                : request.withHeaders(request.headers().led(AUDIT_ID, id));
    }

    /** Every reply names its request, as in Kubernetes' audit. */
    private static ApiReply withId(
            ApiReply reply, String id, UnaryOperator<HttpHeaders> flowHeaders) {
        var own = flowHeaders.apply(reply.headers());
        var headers =
                (own.has(CACHE_CONTROL) ? own : own.led(CACHE_CONTROL, "no-cache, private"))
                        .led(AUDIT_ID, id);
        return switch (reply) {
            case ApiReply.Full full -> new ApiReply.Full(full.status(), headers, full.body());
            case ApiReply.Streaming streaming ->
                    new ApiReply.Streaming(streaming.status(), headers, streaming.writer());
            case ApiReply.Messages messages ->
                    new ApiReply.Messages(headers, messages.cut(), messages.writer());
            case ApiReply.Upgrade upgrade -> new ApiReply.Upgrade(headers, upgrade.conversation());
        };
    }

    @Override
    public void close() {
        streams.close();
        deadlines.close();
    }
}
