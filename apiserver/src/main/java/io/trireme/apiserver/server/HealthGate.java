package io.trireme.apiserver.server;

import com.codahale.metrics.Counter;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.serving.http.RequestHandler;
import io.trireme.store.StoreException;
import io.trireme.store.health.Health;
import io.trireme.store.health.HealthModel;
import io.trireme.store.health.Symptom;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Moves network clients away from an unhealthy server: it ends their watches, rejects their API
 * requests, and makes them reconnect. Health checks, metrics and status are still served. It comes
 * before authentication, which may need the store.
 */
final class HealthGate implements RequestHandler, AutoCloseable {
    /** A client may come back to this server with a new watch. */
    private static final Duration END_WATCHES_EVERY = Duration.ofSeconds(10);

    private static final Pattern WATCH_PATH = Pattern.compile("/(api|apis/[^/]+)/[^/]+/watch/");

    private final RequestHandler api;
    private final StatusReplies failures;
    private final Counter rejected;
    private volatile Supplier<Health> health = () -> Health.initial("");
    private volatile Optional<Thread> thread = Optional.empty();

    HealthGate(RequestHandler api, StatusReplies failures, Counter rejected) {
        this.api = api;
        this.failures = failures;
        this.rejected = rejected;
    }

    /** A wait that ends at the latest when a member has a symptom. */
    interface SymptomWait {
        void await() throws InterruptedException;
    }

    void start(Supplier<Health> health, SymptomWait symptom, Runnable endWatches) {
        this.health = health;
        thread =
                Optional.of(
                        Thread.ofPlatform()
                                .daemon()
                                .name("health-gate")
                                .start(() -> run(symptom, endWatches)));
    }

    private void run(SymptomWait symptom, Runnable endWatches) {
        try {
            while (true) {
                symptom.await();
                long dueNanos = System.nanoTime();
                do {
                    if (mayBeStale(health.get()) && System.nanoTime() - dueNanos >= 0) {
                        dueNanos = System.nanoTime() + END_WATCHES_EVERY.toNanos();
                        endWatches.run();
                    }
                    Thread.sleep(HealthModel.STEP_MILLIS);
                } while (mayBeStale(health.get()));
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    /** Other streams, such as logs, exec and the console's, do not depend on the store. */
    static boolean isWatch(ApiRequest request) {
        return request.path().startsWith("/api")
                && (request.query().flag("watch")
                        || WATCH_PATH.matcher(request.path()).lookingAt());
    }

    /** A server that is cut off cannot know whether the others have a quorum. */
    private static boolean mayBeStale(Health health) {
        return health.shouldYield()
                || health.findOwn().filter(own -> own.kind() == Symptom.Kind.NETWORK).isPresent();
    }

    @Override
    public void handle(ApiRequest request, Target target) throws IOException, InterruptedException {
        Health now = health.get();
        if (now.shouldYield() && request.path().startsWith("/api")) {
            rejected.inc();
            var failure = new StoreException.Unavailable(now.findYieldReason().orElseThrow());
            target.send(with(failures.of(failure, request), "Connection", "close"));
        } else if (!now.unhealthy().isEmpty() && request.path().equals("/readyz")) {
            String count = Integer.toString(now.unhealthy().size());
            api.handle(
                    request, reply -> target.send(with(reply, ApiServer.UNHEALTHY_SERVERS, count)));
        } else {
            api.handle(request, target);
        }
    }

    private static ApiReply with(ApiReply reply, String header, String value) {
        return reply instanceof ApiReply.Full full
                ? new ApiReply.Full(full.status(), full.headers().and(header, value), full.body())
                : reply;
    }

    @Override
    public Optional<Place> enter(ApiRequest request) {
        // A request that must go elsewhere does not wait behind those that hang.
        return health.get().shouldYield() ? Optional.empty() : api.enter(request);
    }

    @Override
    public boolean takesBodyAsItComes(String target) {
        return api.takesBodyAsItComes(target);
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
