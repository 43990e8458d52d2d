package io.trireme.node.kubelet.reference;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectWatch;
import io.trireme.client.ResourceClient;
import io.trireme.client.WatchOptions;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.Backoff;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A copy of one object, kept current by a list and a watch that select its name. An informer would
 * do the same with two threads, could not be stopped alone, and would hide why a read fails.
 */
final class WatchedObject implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WatchedObject.class);
    private static final Duration FIRST_STATE_WAIT = Duration.ofSeconds(2);
    private static final Duration WATCH_LIMIT_MIN = Duration.ofMinutes(5);
    private static final Duration WATCH_HEALTHY_AFTER = Duration.ofSeconds(1);

    /** Always cached, so that a full cache does not affect pods with small objects. */
    private static final int SMALL_BYTES_MAX = 4096;

    /** The heap that a map entry and its two strings need besides their text. */
    private static final int ENTRY_BYTES = 100;

    /** An object that does not fit the cache has only a version. A missing one has neither. */
    private record State(Optional<String> version, Optional<HasMetadata> cached) {
        boolean isUncached() {
            return version.isPresent() && cached.isEmpty();
        }
    }

    private final Reference reference;
    private final ResourceClient<? extends HasMetadata> client;
    private final RandomGenerator random;
    private final PodShare share;
    private final Runnable changed;
    private final String selector;
    private final Thread thread;
    private final long openedNanos = System.nanoTime();
    private final CountDownLatch synced = new CountDownLatch(1);

    // The first pauses are short: the node authorizer may learn of a pod just after the kubelet.
    private final Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(10));

    /** Where the next watch starts; empty when a list is needed. Owned by the thread. */
    private String resourceVersion = "";

    /** The part of the cache that this object holds. Guarded by this. */
    private long chargedBytes;

    private volatile State known = new State(Optional.empty(), Optional.empty());
    private volatile RuntimeException failure;
    private volatile boolean readFailed;
    private volatile ObjectWatch<?> watch;
    private volatile boolean closed;

    private WatchedObject(
            Reference reference,
            ApiClient client,
            RandomGenerator random,
            PodShare share,
            Runnable changed) {
        this.reference = reference;
        this.client = client.resource(reference.kind());
        this.random = random;
        this.share = share;
        this.changed = changed;
        // The names of image pull secrets are not validated, so they may hold selector syntax.
        this.selector = "metadata.name=" + reference.name().replaceAll("[\\\\,=]", "\\\\$0");
        this.thread = Thread.ofVirtual().name("watch " + reference).unstarted(this::run);
    }

    static WatchedObject open(
            Reference reference,
            ApiClient client,
            RandomGenerator random,
            PodShare share,
            Runnable changed) {
        var watched = new WatchedObject(reference, client, random, share, changed);
        watched.thread.start();
        return watched;
    }

    /** Returns the last known state. Only a new watch is waited for; an old one fails at once. */
    Optional<HasMetadata> find() throws InterruptedException {
        long left = FIRST_STATE_WAIT.toNanos() - (System.nanoTime() - openedNanos);
        if (!synced.await(left, TimeUnit.NANOSECONDS)) {
            readFailed = true;
            // Checked again: the first state may have come before the flag was visible.
            if (synced.getCount() > 0) {
                RuntimeException cause = failure;
                throw cause instanceof ApiClientException rejected
                        ? new ApiClientException(rejected.status())
                        : ApiUnreachableException.withoutEffect(notSynced(cause), cause);
            }
        }
        State state = known;
        if (!state.isUncached()) {
            return state.cached();
        }
        Optional<HasMetadata> read =
                client.find(reference.namespace(), reference.name()).map(HasMetadata.class::cast);
        synchronized (this) {
            // The cache may have room by now. Only the watch changes the version.
            if (!closed && versionOf(read).equals(known.version())) {
                store(read);
            }
        }
        return read;
    }

    private String notSynced(RuntimeException cause) {
        return "failed to sync %s cache: %s"
                .formatted(
                        reference.kind().getSimpleName().toLowerCase(Locale.ROOT),
                        cause == null ? "timed out waiting for the condition" : cause.getMessage());
    }

    private void run() {
        try {
            while (!closed) {
                long started = System.nanoTime();
                listAndWatch();
                if (System.nanoTime() - started > WATCH_HEALTHY_AFTER.toNanos()) {
                    backoff.reset();
                }
                Duration pause = backoff.next();
                Thread.sleep(pause.plusNanos(random.nextLong(pause.toNanos() / 2)));
            }
        } catch (InterruptedException _) {
            // Only close interrupts this thread.
        } finally {
            releaseCache();
        }
    }

    private void listAndWatch() throws InterruptedException {
        try {
            if (resourceVersion.isEmpty()) {
                list();
            }
            follow();
        } catch (RuntimeException e) {
            if (!(e instanceof ApiUnreachableException)) {
                resourceVersion = "";
            }
            if (failure == null && !closed) {
                log.atInfo()
                        .addKeyValue("object", reference)
                        .addKeyValue("error", e.toString())
                        .log("watch failed, retrying");
            }
            failure = e;
        }
    }

    private void list() throws InterruptedException {
        share.lists().acquire();
        try {
            var list = client.list(reference.namespace(), new ListOptions("", selector, 0, ""));
            resourceVersion = list.resourceVersion();
            update(list.items().stream().findFirst().map(HasMetadata.class::cast));
        } finally {
            share.lists().release();
        }
    }

    private void follow() throws InterruptedException {
        Duration limit = WATCH_LIMIT_MIN.plusSeconds(random.nextLong(WATCH_LIMIT_MIN.toSeconds()));
        var options = new WatchOptions("", selector, resourceVersion, false, limit);
        try (var events = client.watch(reference.namespace(), options)) {
            watch = events;
            failure = null;
            for (var event = events.next(); event.isPresent(); event = events.next()) {
                HasMetadata state = event.get().object();
                resourceVersion = state.getMetadata().getResourceVersion();
                switch (event.get().kind()) {
                    case ADDED, MODIFIED -> update(Optional.of(state));
                    case DELETED -> update(Optional.empty());
                    case BOOKMARK -> {}
                }
            }
        }
    }

    private void update(Optional<HasMetadata> state) {
        boolean differs = !versionOf(state).equals(known.version());
        boolean first = synced.getCount() > 0;
        store(state);
        synced.countDown();
        if (differs || (first && readFailed)) {
            changed.run();
        }
    }

    private synchronized void store(Optional<HasMetadata> state) {
        state.ifPresent(one -> one.getMetadata().setManagedFields(List.of()));
        known = new State(versionOf(state), state.filter(this::tryCache));
        if (known.cached().isEmpty()) {
            releaseCache();
        }
    }

    private boolean tryCache(HasMetadata object) {
        long bytes = heapBytes(ObjectCodec.toTree(object));
        if (bytes <= SMALL_BYTES_MAX) {
            releaseCache();
            return true;
        }
        // Charge the difference, so that no other object takes the room during an update.
        if (share.cacheBytes().tryAcquire(share.podUid(), bytes - chargedBytes)) {
            chargedBytes = bytes;
            return true;
        }
        if (!known.isUncached()) {
            log.atWarn()
                    .addKeyValue("object", reference)
                    .addKeyValue("bytes", bytes)
                    .log(
                            "ConfigMap and Secret cache limit reached; reading the object at each use");
        }
        return false;
    }

    private synchronized void releaseCache() {
        share.cacheBytes().release(share.podUid(), chargedBytes);
        chargedBytes = 0;
    }

    private static long heapBytes(JsonNode node) {
        return ENTRY_BYTES
                + (node.isString() ? node.stringValue().length() : 0)
                + node.propertyNames().stream().mapToLong(String::length).sum()
                + node.valueStream().mapToLong(WatchedObject::heapBytes).sum();
    }

    private static Optional<String> versionOf(Optional<HasMetadata> state) {
        return state.map(one -> one.getMetadata().getResourceVersion());
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        var open = watch;
        if (open != null) {
            open.close();
        }
    }
}
