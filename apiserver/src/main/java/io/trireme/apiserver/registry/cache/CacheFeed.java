package io.trireme.apiserver.registry.cache;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;
import io.trireme.store.watch.ChangeSignal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Feeds all watch caches of a server from one watch of the store, on a thread of its own. Where the
 * store has compacted what comes next, everything is read anew; where it failed, the feed tries
 * again. Anything else that is thrown is a {@link #fault}: the caches stand still from then on.
 */
public final class CacheFeed implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CacheFeed.class);
    private static final KeyRange OBJECTS = KeyRange.prefix(Bytes.utf8(StorageKeys.ROOT));
    private static final String DEFINITIONS = StorageKeys.prefix(CustomDefinition.RESOURCE);
    private static final Duration POLL_LIMIT = Duration.ofSeconds(5);
    private static final Duration LOADING_POLL_LIMIT = Duration.ofMillis(10);

    /**
     * Writes outside {@link #OBJECTS}, as by clients of the etcd API, wake the feed at most this
     * often.
     */
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(10);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** How much is read into new caches before the watch is polled again. */
    private static final long FILL_STEP_BYTES = 8 << 20;

    /** How often a starting server tries to take over history before it starts without. */
    private static final int HISTORY_ATTEMPTS_MAX = 2;

    /** How much history a starting server takes over, so that watches resume across a restart. */
    private static final long HISTORY_MAX = 4000;

    private final Store store;
    private final CacheMemory memory;
    private final Map<String, WatchCache> cachesByPrefix = new HashMap<>();
    private final Thread thread;

    // The feed's thread only, once it runs: caches that come and go, and those of them that are
    // not filled yet.
    private final Map<String, WatchCache> followed = new HashMap<>();
    private final Map<WatchCache, CacheFill> fills = new LinkedHashMap<>();
    private List<WatchCache> all;

    /** The feed's thread only: every change up to this revision has been dispatched. */
    private Revision position = Revision.ZERO;

    private int compactedWatches;

    /** The feed's thread only: from where on the store said that changes can be followed. */
    private Revision floor = Revision.ZERO;

    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

    private final ChangeSignal moved = new ChangeSignal();

    // Only the feed's thread writes these, except for closed.
    private volatile Revision progress = Revision.ZERO;
    private volatile boolean loaded;
    private volatile boolean closed;
    private volatile boolean stopped;
    private volatile Optional<String> trouble = Optional.of("the watch caches are loading");
    private volatile Watch watch;

    public CacheFeed(Store store, Collection<WatchCache> caches, CacheMemory memory) {
        this.store = store;
        this.memory = memory;
        all = withReduced(caches.stream());
        for (var cache : caches) {
            cachesByPrefix.put(StorageKeys.prefix(cache.resource()), cache);
        }
        thread = Thread.ofPlatform().name("watch-cache-feed").daemon().unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /**
     * Says which caches there are besides the ones given at first. One that is new is filled before
     * {@link #progress} moves on, so that who waits for a revision finds it whole; one that is no
     * longer named is fed no more. To be called by a listener of a cache, on the feed's thread.
     */
    public void follow(Collection<WatchCache> caches) {
        var wanted = new HashMap<String, WatchCache>();
        for (var cache : caches) {
            String prefix = StorageKeys.prefix(cache.resource());
            wanted.put(prefix, cache);
            if (followed.get(prefix) != cache) {
                fills.put(cache, new CacheFill(cache));
            }
        }
        followed.clear();
        followed.putAll(wanted);
        all =
                withReduced(
                        Stream.concat(
                                cachesByPrefix.values().stream(), followed.values().stream()));
        fills.keySet().retainAll(Set.copyOf(all));
    }

    private static List<WatchCache> withReduced(Stream<WatchCache> caches) {
        return caches.flatMap(cache -> Stream.concat(Stream.of(cache), cache.reduced().stream()))
                .toList();
    }

    /** Every cache holds all changes up to this revision. */
    public Revision progress() {
        return progress;
    }

    /** Whether the caches have held the store's state once; it may be old since. */
    public boolean loaded() {
        return loaded;
    }

    /** Why reads from the caches would be wrong or old, if so. */
    public Optional<String> reasonNotReady() {
        return trouble;
    }

    /**
     * Completes with the cause when the feed stopped although nobody closed it; what the caches
     * hold grows old then, so the process should end. Never completes otherwise.
     */
    public CompletableFuture<Throwable> fault() {
        return fault.copy();
    }

    /**
     * Waits until the caches hold all changes up to a revision.
     *
     * @return false if that took longer than the limit, or the feed stopped
     */
    public boolean await(Revision revision, Duration limit) throws InterruptedException {
        return holds(revision)
                || (moved.await(() -> holds(revision) || closed || stopped, limit.toNanos())
                        && holds(revision));
    }

    private boolean holds(Revision revision) {
        return loaded && !revision.isAfter(progress);
    }

    private void run() {
        try {
            while (!closed) {
                try {
                    loadAndFollow();
                } catch (StoreException e) {
                    report("the store failed: " + e.getMessage());
                    pause();
                }
            }
        } catch (Throwable e) {
            if (!closed) {
                stop(e);
            }
        }
    }

    private void stop(Throwable cause) {
        stopped = true;
        report("the watch cache stopped: " + cause);
        log.atError().setCause(cause).log("watch cache feed stopped after an unexpected error");
        // Last, since whoever is told may end the process.
        fault.complete(cause);
    }

    /** Reads everything as of a recent revision, then follows the store until its watch ends. */
    private void loadAndFollow() throws InterruptedException {
        var current = store.currentRevision();
        // Read second: after a crash the store's status is old until it has replayed its log.
        floor = max(floor, store.status().compactionFloor());
        // Caches that were whole once must never show an older state under a newer revision.
        boolean withHistory = !loaded() && compactedWatches < HISTORY_ATTEMPTS_MAX;
        long wanted = Math.max(floor.value(), current.value() - (withHistory ? HISTORY_MAX : 0));
        position = new Revision(Math.max(wanted, Revision.INITIAL.value()));
        all.forEach(cache -> fills.put(cache, new CacheFill(cache)));
        try (var opened = store.watch(OBJECTS, position.next())) {
            if (takeWatch(opened)) {
                // History becomes events only in caches that are filled before the watch is polled.
                fill(withHistory ? Long.MAX_VALUE : FILL_STEP_BYTES);
                follow(opened, current);
            }
        }
    }

    private static Revision max(Revision one, Revision other) {
        return one.isAfter(other) ? one : other;
    }

    /** Goes on filling caches until about so many bytes are read, or the watch has to catch up. */
    private void fill(long bytesMax) {
        long bytes = 0;
        for (var next = nextFill(); next.isPresent() && bytes < bytesMax; next = nextFill()) {
            var fill = next.get();
            if (fill.hasUnread()) {
                bytes += fill.readPage(store, position);
            }
            if (fill.isAheadOf(position)) {
                return;
            }
            if (!fill.hasUnread()) {
                fills.remove(fill.cache());
                fill.publish(position);
            }
        }
    }

    /** A fill that can go on without waiting for the watch. */
    private Optional<CacheFill> nextFill() {
        for (var fill : fills.values()) {
            if (fill.hasUnread() || !fill.isAheadOf(position)) {
                return Optional.of(fill);
            }
        }
        return Optional.empty();
    }

    /** Only a returning poll makes the caches ready, and in a quiet store no event ends it. */
    private Duration pollLimit() {
        if (nextFill().isPresent()) {
            return Duration.ZERO;
        }
        return reasonNotReady().isPresent() ? LOADING_POLL_LIMIT : POLL_LIMIT;
    }

    private static Watch.Signal pollForEvents(Watch opened) throws InterruptedException {
        opened.reportProgressFrom(Revision.MAX);
        var signal = opened.poll(PROGRESS_INTERVAL);
        opened.reportProgressFrom(Revision.ZERO);
        return signal;
    }

    private void follow(Watch opened, Revision current) throws InterruptedException {
        boolean onlyProgress = false;
        while (true) {
            switch (onlyProgress ? pollForEvents(opened) : opened.poll(pollLimit())) {
                case Watch.Events(var events, var upTo) -> {
                    onlyProgress = events.isEmpty() && upTo.isAfter(position) && fills.isEmpty();
                    if (fills.isEmpty() && !loaded()) {
                        replay(events);
                    } else {
                        dispatch(events);
                    }
                    position = max(position, upTo);
                    fill(FILL_STEP_BYTES);
                    memory.recount(all, fills.values());
                    if (fills.isEmpty()) {
                        advance(upTo, current);
                    }
                }

                case Watch.Compacted(var first) -> {
                    floor = max(floor, first);
                    compactedWatches++;
                    report("the store compacted to " + first + " before the cache read it");
                    return;
                }
                case Watch.Closed() -> {
                    if (!closed) {
                        report("the store closed the watch");
                        pause();
                    }
                    return;
                }
            }
        }
    }

    /**
     * Dispatches history. A cache that one of the events adds is filled as of before all of them,
     * so that it has their history too, and watches of a recently defined resource resume.
     */
    private void replay(List<WatchEvent> events) {
        var ofFixedCache =
                events.stream()
                        .collect(
                                Collectors.partitioningBy(event ->
                                        StorageKeys.split(event.key())
                                                .filter(split ->
                                                        cachesByPrefix.containsKey(split.prefix()))
                                                .isPresent()));
        dispatch(ofFixedCache.get(true));
        fill(Long.MAX_VALUE);
        dispatch(ofFixedCache.get(false));
    }

    /**
     * Applies events in batches for each cache. Changes of CustomResourceDefinitions keep their
     * order relative to all others, because they decide how later objects are served.
     */
    private void dispatch(List<WatchEvent> events) {
        var byCache = new HashMap<WatchCache, List<WatchCache.Change>>();
        boolean definitions = false;
        for (var event : events) {
            var split = StorageKeys.split(event.key());
            if (split.isPresent() && split.get().prefix().equals(DEFINITIONS) != definitions) {
                definitions = !definitions;
                byCache.forEach(this::apply);
                byCache.clear();
            }
            var cache = split.isEmpty() ? null : cache(split.get().prefix());
            if (cache != null) {
                byCache.computeIfAbsent(cache, _ -> new ArrayList<>())
                        .add(new WatchCache.Change(split.get().rest(), event));
            }
        }
        byCache.forEach(this::apply);
    }

    private void apply(WatchCache cache, List<WatchCache.Change> changes) {
        var fill = fills.get(cache);
        if (fill != null) {
            fill.apply(changes);
        } else {
            cache.apply(changes);
        }
        cache.reduced().ifPresent(reduced -> apply(reduced, changes));
    }

    /** Null for what nobody serves. */
    private WatchCache cache(String prefix) {
        var cache = cachesByPrefix.get(prefix);
        return cache == null ? followed.get(prefix) : cache;
    }

    private void advance(Revision upTo, Revision startedAt) {
        if (upTo.isAfter(progress)) {
            progress = upTo;
        }
        if (!startedAt.isAfter(progress) && trouble.isPresent()) {
            log.atInfo().addKeyValue("revision", progress).log("watch caches loaded");
            trouble = Optional.empty();
            loaded = true;
        }
        moved.signalAll();
    }

    private void report(String reason) {
        if (!reasonNotReady().equals(Optional.of(reason)) && !closed) {
            log.atWarn().addKeyValue("reason", reason).log("watch cache is not ready");
        }
        trouble = Optional.of(reason);
        moved.signalAll();
    }

    private boolean takeWatch(Watch opened) {
        watch = opened;
        return !closed;
    }

    private void pause() throws InterruptedException {
        var _ = moved.await(() -> closed, RETRY_PAUSE.toNanos());
    }

    @Override
    public void close() {
        closed = true;
        Watch open = watch;
        moved.signalAll();
        if (open != null) {
            open.close();
        }
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
