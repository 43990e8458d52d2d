package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.api.io.LongWork;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ObjectWatch;
import io.trireme.client.ResourceClient;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.metrics.MetricName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Mirrors a collection into a {@link DeltaQueue}: gets the full state once, then follows the watch,
 * and after a break goes on from the last resourceVersion. It reads the full state again only if
 * the server no longer knows that version (410), or if an event cannot be read: that would come
 * again as it was, while the object may be repaired. One thread runs it.
 */
final class Reflector<T extends HasMetadata> {
    private static final Logger log = LoggerFactory.getLogger(Reflector.class);
    private static final String INITIAL_EVENTS_END = "k8s.io/initial-events-end";
    private static final int PAGE_SIZE = 500;
    private static final int OBJECTS_PER_YIELD = 128;
    private static final Duration WATCH_LIMIT_MIN = Duration.ofMinutes(5);
    private static final Duration INITIAL_EVENTS_LIMIT = Duration.ofSeconds(30);

    /** A watch that ends sooner than this, without an event, counts as a failure. */
    private static final Duration WATCH_USEFUL_MIN = Duration.ofSeconds(1);

    private final String name;
    private final ResourceClient<T> client;
    private final InformerOptions options;
    private final ObjectTransform<T> intake;
    private final DeltaQueue<T> queue;
    private final FirstReads firstReads;
    private final ReflectorBackoff backoff;
    private final Counter relists;

    /** Where the queue's collection is; empty when the full state has to be read. */
    private String resourceVersion = "";

    private boolean initialEventsSupported = true;

    private volatile ObjectWatch<T> open;
    private volatile boolean closed;
    private volatile Optional<ReadFailure> lastFailure = Optional.empty();

    Reflector(
            ResourceClient<T> client,
            InformerOptions options,
            ObjectTransform<T> intake,
            DeltaQueue<T> queue,
            FirstReads firstReads,
            ReflectorBackoff backoff,
            MetricRegistry metrics) {
        this.client = requireNonNull(client, "client");
        this.options = requireNonNull(options, "options");
        this.intake = requireNonNull(intake, "intake");
        this.queue = requireNonNull(queue, "queue");
        this.firstReads = requireNonNull(firstReads, "firstReads");
        this.backoff = requireNonNull(backoff, "backoff");
        this.name = client.type().toString();
        this.relists = metrics.counter(MetricName.of("reflector_lists_total", "name", name));
    }

    /** Runs until closed or interrupted. */
    void run() throws InterruptedException {
        while (!closed) {
            try {
                if (resourceVersion.isEmpty()) {
                    readFullState();
                } else {
                    follow();
                }
            } catch (RuntimeException e) {
                if (!closed) {
                    if (comesAgain(e)) {
                        resourceVersion = "";
                    }
                    int attempts = lastFailure.map(ReadFailure::attempts).orElse(0) + 1;
                    lastFailure = Optional.of(new ReadFailure(e, attempts));
                    backoff.failed(e);
                }
            }
        }
    }

    /** For any thread. */
    Optional<ReadFailure> findFailure() {
        return lastFailure;
    }

    /** Whether a watch from the same version would meet the same failure. */
    private static boolean comesAgain(RuntimeException failure) {
        return failure instanceof MalformedObjectException || ReflectorBackoff.isExpired(failure);
    }

    private void readFullState() throws InterruptedException {
        relists.inc();
        try (var turn = firstReads.take()) {
            if (initialEventsSupported) {
                try {
                    streamFullState(turn);
                    return;
                } catch (ApiClientException e) {
                    if (e.code() != 400 && e.code() != 422) {
                        throw e;
                    }
                    initialEventsSupported = false;
                }
            }
            LongWork.run(this::listFullState);
            turn.finish();
        }
    }

    private void listFullState() throws InterruptedException {
        var objects = new LinkedHashMap<ObjectKey, T>();
        var query = new ListOptions(options.labelSelector(), options.fieldSelector(), 0, "");
        var page = client.list(options.namespace(), query.withPage(PAGE_SIZE, ""));
        page.items().forEach(object -> keep(objects, object));
        while (!page.continueToken().isEmpty()) {
            page =
                    client.list(
                            options.namespace(), query.withPage(PAGE_SIZE, page.continueToken()));
            page.items().forEach(object -> keep(objects, object));
        }
        replace(objects, page.resourceVersion());
    }

    /**
     * Gets the full state and what follows by one watch (KEP-3157).
     *
     * @param turn ends with the full state
     */
    private void streamFullState(FirstReads.Turn turn) throws InterruptedException {
        var guard = new InitialEventsGuard(INITIAL_EVENTS_LIMIT);
        try (var watch = watch("", true)) {
            var guarding =
                    Thread.ofVirtual()
                            .name("initial-events-" + name)
                            .start(() -> guard.run(watch::close));
            if (LongWork.call(() -> readInitialEvents(watch, guard))) {
                guarding.join();
                turn.finish();
                followOpen(watch);
                return;
            }
        } finally {
            guard.finish();
            open = null;
        }
        if (closed) {
            return;
        }
        if (guard.gaveUp()) {
            log.atInfo()
                    .addKeyValue("resource", name)
                    .log("server did not finish the initial watch events; falling back to a list");
            initialEventsSupported = false;
        } else {
            // A server that stops ends its watches; the next one may end its initial events.
            backoff.rest();
        }
    }

    /**
     * Queues the full state, or returns false if the watch ends first. The caller follows the watch
     * for minutes, so a reference there would keep the first version of every object alive.
     */
    private boolean readInitialEvents(ObjectWatch<T> watch, InitialEventsGuard guard)
            throws InterruptedException {
        var objects = new LinkedHashMap<ObjectKey, T>();
        for (var event = watch.next(); event.isPresent(); event = watch.next()) {
            T object = event.get().object();
            switch (event.get().kind()) {
                case ADDED, MODIFIED -> {
                    keep(objects, object);
                    guard.received(objects.size());
                }
                case DELETED -> objects.remove(ObjectKey.of(object));
                case BOOKMARK -> {
                    if (endsInitialEvents(object)) {
                        guard.finish();
                        replace(objects, object.getMetadata().getResourceVersion());
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean endsInitialEvents(HasMetadata bookmark) {
        var annotations = bookmark.getMetadata().getAnnotations();
        return annotations != null && "true".equals(annotations.get(INITIAL_EVENTS_END));
    }

    private void follow() throws InterruptedException {
        long startedAt = System.nanoTime();
        boolean sawEvent;
        try (var watch = watch(resourceVersion, false)) {
            lastFailure = Optional.empty();
            sawEvent = followOpen(watch);
        } finally {
            open = null;
        }
        if (System.nanoTime() - startedAt >= WATCH_USEFUL_MIN.toNanos()) {
            backoff.reset();
        } else if (!sawEvent && !closed) {
            backoff.rest();
        }
    }

    private ObjectWatch<T> watch(String from, boolean initialEvents) throws InterruptedException {
        // Spread, so that the watches of all clients do not end together.
        var limit = WATCH_LIMIT_MIN.plus(backoff.randomBelow(WATCH_LIMIT_MIN));
        var watch =
                client.watch(
                        options.namespace(),
                        new WatchOptions(
                                options.labelSelector(),
                                options.fieldSelector(),
                                from,
                                initialEvents,
                                limit));
        open = watch;
        if (closed) {
            watch.close(); // close() may have come before it could see this watch.
        }
        return watch;
    }

    /** Returns whether there was an event, once the server ended the watch. */
    private boolean followOpen(ObjectWatch<T> watch) throws InterruptedException {
        boolean sawEvent = false;
        for (var event = watch.next(); event.isPresent(); event = watch.next()) {
            apply(event.get());
            sawEvent = true;
            backoff.reset();
        }
        return sawEvent;
    }

    private void apply(WatchedEvent<T> event) {
        T object = event.object();
        switch (event.kind()) {
            case ADDED, MODIFIED -> {
                intake.take(object);
                queue.put(object);
            }
            case DELETED -> {
                intake.take(object);
                queue.remove(object);
            }
            case BOOKMARK -> queue.progress(object.getMetadata().getResourceVersion());
        }
        resourceVersion = object.getMetadata().getResourceVersion();
    }

    @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted.
    private void keep(Map<ObjectKey, T> objects, T object) {
        intake.take(object);
        objects.put(ObjectKey.of(object), object);
        // If LongWork had no thread, a fast server would let this one hold its carrier throughout.
        if (objects.size() % OBJECTS_PER_YIELD == 0 && Thread.currentThread().isVirtual()) {
            Thread.yield();
        }
    }

    private void replace(Map<ObjectKey, T> objects, String newResourceVersion) {
        queue.replace(objects, newResourceVersion);
        resourceVersion = newResourceVersion;
        lastFailure = Optional.empty();
    }

    /** Ends the watch that is open; the running thread ends soon after. */
    void close() {
        closed = true;
        var watch = open;
        if (watch != null) {
            watch.close();
        }
    }
}
