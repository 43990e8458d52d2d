package io.trireme.client.events;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.events.EventCorrelator.Note;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An event recorder that writes to the API server from virtual threads, as many as its {@link
 * EventBacklog} allows. Events are dropped, and counted in {@code event_recorder_dropped_total}, if
 * the backlog is full, an object has too many, the server stays unreachable, or a fenced client's
 * term has ended.
 */
public final class ApiEventRecorder implements EventRecorder, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ApiEventRecorder.class);
    private static final int ATTEMPTS_MAX = 3;
    private static final Duration ATTEMPT_PAUSE = Duration.ofSeconds(2);

    private static final Duration FLUSH_LIMIT = Duration.ofMillis(500);

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);
    private static final int MESSAGE_LENGTH_MAX = 1024;

    private record Pending(String object, ObjectReference about, Note note, Instant at) {}

    private final ResourceClient<Event> events;
    private final String component;
    private final String host;
    private final InstantSource clock;
    private final Counter dropped;
    private final Counter rateLimited;
    private final EventCorrelator correlator = new EventCorrelator();
    private final AtomicLong lastNanos = new AtomicLong();

    /** Guarded by itself, as are starting a writer and shutting the writers down. */
    private final EventBacklog<Pending> backlog;

    private final ExecutorService writers;

    private ApiEventRecorder(
            ApiClient client,
            String component,
            String host,
            InstantSource clock,
            MetricRegistry metrics,
            int writersMax) {
        this.backlog = new EventBacklog<>(Pending::object, writersMax);
        this.events = client.resource(Event.class);
        this.component = requireNonNull(component, "component");
        this.host = requireNonNull(host, "host");
        this.clock = requireNonNull(clock, "clock");
        this.dropped = metrics.counter("event_recorder_dropped_total");
        this.rateLimited = metrics.counter("event_recorder_rate_limited_total");
        this.writers =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("events-" + component).factory());
    }

    /**
     * Creates a recorder.
     *
     * @param component the reporting component, such as {@code deployment-controller}
     * @param host the reporting machine; may be empty
     */
    public static ApiEventRecorder open(
            ApiClient client,
            String component,
            String host,
            InstantSource clock,
            MetricRegistry metrics) {
        return new ApiEventRecorder(
                client, component, host, clock, metrics, EventBacklog.WRITERS_MAX);
    }

    /**
     * Creates a recorder for a component that records an Event for each of its many concurrent
     * writes. Before its backlog is full, it writes twice as many Events at a time.
     */
    public static ApiEventRecorder forConcurrentWrites(
            int writes,
            ApiClient client,
            String component,
            InstantSource clock,
            MetricRegistry metrics) {
        return new ApiEventRecorder(client, component, "", clock, metrics, 2 * writes);
    }

    @Override
    public void normal(HasMetadata about, String reason, String message) {
        record(about, "", "Normal", reason, message);
    }

    @Override
    public void warning(HasMetadata about, String reason, String message) {
        record(about, "", "Warning", reason, message);
    }

    @Override
    public EventRecorder forField(String fieldPath) {
        return new EventRecorder() {
            @Override
            public void normal(HasMetadata about, String reason, String message) {
                record(about, fieldPath, "Normal", reason, message);
            }

            @Override
            public void warning(HasMetadata about, String reason, String message) {
                record(about, fieldPath, "Warning", reason, message);
            }
        };
    }

    private void record(
            HasMetadata about, String fieldPath, String type, String reason, String message) {
        var metadata = about.getMetadata();
        var reference =
                new ObjectReferenceBuilder()
                        .withApiVersion(about.getApiVersion())
                        .withKind(about.getKind())
                        .withNamespace(metadata.getNamespace())
                        .withName(metadata.getName())
                        .withUid(metadata.getUid())
                        .withResourceVersion(metadata.getResourceVersion())
                        .withFieldPath(fieldPath.isEmpty() ? null : fieldPath)
                        .build();
        String object =
                about.getKind()
                        + "/"
                        + metadata.getNamespace()
                        + "/"
                        + metadata.getName()
                        + "/"
                        + metadata.getUid();
        String text =
                message.length() <= MESSAGE_LENGTH_MAX
                        ? message
                        : message.substring(0, MESSAGE_LENGTH_MAX);
        var note = new Note(object + fieldPath, type, reason, text);
        var pending = new Pending(object, reference, note, clock.instant());
        synchronized (backlog) {
            if (writers.isShutdown() || !backlog.offer(pending)) {
                dropped.inc();
            } else if (backlog.addWriter()) {
                writers.execute(this::writeBacklog);
            }
        }
    }

    private void writeBacklog() {
        for (var next = take(); next.isPresent(); next = take()) {
            try {
                write(next.get());
            } catch (InterruptedException _) {
                dropped.inc(); // Closed: the backlog is empty, which ends this loop.
            } catch (RuntimeException | Error e) {
                dropped.inc();
                log.atError().addKeyValue("component", component).setCause(e).log("event dropped");
            } finally {
                synchronized (backlog) {
                    backlog.finish(next.get());
                }
            }
        }
    }

    private Optional<Pending> take() {
        synchronized (backlog) {
            return backlog.take();
        }
    }

    private void write(Pending pending) throws InterruptedException {
        var decision = correlator.decide(pending.note(), System.nanoTime());
        for (int attempt = 1; ; attempt++) {
            try {
                act(pending, decision);
                return;
            } catch (ApiUnreachableException e) {
                if (attempt == ATTEMPTS_MAX || e.outcomeUnknown()) {
                    drop(e);
                    return;
                }
                Thread.sleep(ATTEMPT_PAUSE);
            } catch (ApiClientException e) {
                // A server in the same process answers so what a distant one leaves unanswered.
                if (attempt == ATTEMPTS_MAX || !(e.isUnavailable() || e.isTooManyRequests())) {
                    drop(e);
                    return;
                }
                Thread.sleep(ATTEMPT_PAUSE);
            } catch (RuntimeException e) {
                drop(e);
                return;
            }
        }
    }

    private void drop(RuntimeException reason) {
        dropped.inc();
        // A conflict is the fence's, of a term that is over.
        boolean expected =
                reason instanceof ApiClientException e
                        && (e.isNamespaceTerminating() || e.isNotFound() || e.isConflict());
        if (!expected) {
            log.atWarn()
                    .addKeyValue("component", component)
                    .addKeyValue("reason", reason.getMessage())
                    .log("event dropped");
        }
    }

    private void act(Pending pending, EventCorrelator.Decision decision)
            throws InterruptedException {
        switch (decision) {
            case EventCorrelator.Create(var note, var message) -> create(pending, note, message);
            case EventCorrelator.Count count -> raise(pending, count);
            case EventCorrelator.Drop() -> {
                dropped.inc();
                rateLimited.inc();
            }
        }
    }

    private void create(Pending pending, Note note, String message) throws InterruptedException {
        var event = event(pending, message);
        events.create(event);
        correlator.created(note, event.getMetadata().getName());
    }

    private void raise(Pending pending, EventCorrelator.Count count) throws InterruptedException {
        var patch = new LinkedHashMap<String, Object>();
        patch.put("count", count.count());
        patch.put("lastTimestamp", timestamp(pending.at()));
        patch.put("message", count.message());
        try {
            events.patch(
                    new ObjectKey(namespace(pending.about()), count.eventName()),
                    PatchType.STRATEGIC_MERGE,
                    patch);
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            // Expired on the server; a count of one begins anew.
            correlator.gone(count.note());
            create(pending, count.note(), count.message());
        }
    }

    private Event event(Pending pending, String message) {
        var about = pending.about();
        // Names must differ even when the clock stands still between two notes.
        long at = ChronoUnit.NANOS.between(Instant.EPOCH, pending.at());
        long nanos = lastNanos.updateAndGet(last -> Math.max(last + 1, at));
        return new EventBuilder()
                .withNewMetadata()
                .withNamespace(namespace(about))
                .withName(about.getName() + "." + Long.toHexString(nanos))
                .endMetadata()
                .withInvolvedObject(about)
                .withReason(pending.note().reason())
                .withMessage(message)
                .withType(pending.note().type())
                .withCount(1)
                .withFirstTimestamp(timestamp(pending.at()))
                .withLastTimestamp(timestamp(pending.at()))
                .withNewSource(component, host.isEmpty() ? null : host)
                .withReportingComponent(component)
                .withReportingInstance(host)
                .build();
    }

    private static String timestamp(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Events about cluster-scoped objects live in the namespace {@code default}. */
    private static String namespace(ObjectReference about) {
        return about.getNamespace() == null ? "default" : about.getNamespace();
    }

    /** Flushes queued Events for at most half a second, and drops the rest; idempotent. */
    @Override
    public void close() {
        close(FLUSH_LIMIT);
    }

    /** Like {@link #close()}, with the given time limit for flushing. */
    public void close(Duration flushMax) {
        synchronized (backlog) {
            writers.shutdown();
        }
        try {
            if (!awaitWriters(flushMax)) {
                abort();
                if (!awaitWriters(CLOSE_LIMIT)) {
                    log.atWarn()
                            .addKeyValue("component", component)
                            .log("event writer did not stop");
                }
            }
        } catch (InterruptedException _) {
            abort();
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitWriters(Duration limit) throws InterruptedException {
        return writers.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void abort() {
        int left;
        synchronized (backlog) {
            left = backlog.clear();
        }
        var _ = writers.shutdownNow();
        if (left > 0) {
            dropped.inc(left);
            log.atWarn()
                    .addKeyValue("component", component)
                    .addKeyValue("events", left)
                    .log("events dropped at shutdown");
        }
    }
}
