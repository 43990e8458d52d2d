package io.trireme.apiserver.registry.cache;

import io.trireme.api.GroupResource;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.WatchEvent;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The present objects of one resource and its recent events. Changed by the feed's thread only;
 * read by any.
 */
public final class WatchCache {
    private final GroupResource resource;
    private final ObjectIndexer indexer;

    /**
     * Event loops take it too, so it covers only short work in memory. It is a monitor because a
     * ReentrantLock would queue them behind virtual threads that are waiting for a carrier.
     */
    private final Object lock = new Object();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private final List<Consumer<Optional<String>>> objectListeners = new CopyOnWriteArrayList<>();

    private final List<GroupListener> groupListeners = new CopyOnWriteArrayList<>();

    /** The feed's thread only: the groups that the changes being applied have touched. */
    private final Set<String> changedGroups = new HashSet<>();

    /** Written under the lock, together with the events. */
    private volatile Snapshot present;

    // Guarded by lock.
    private final EventRing events;
    private final Waiters waiters = new Waiters();
    private boolean closed;

    private final CacheMemory memory;

    /** Present in a reduced cache: it leaves out the fields that its watchers do not need. */
    private final Optional<UnaryOperator<byte[]>> reduction;

    private final Optional<WatchCache> reduced;

    /**
     * @param memory shared by all caches of a server
     */
    public WatchCache(GroupResource resource, ObjectIndexer indexer, CacheMemory memory) {
        this(resource, indexer, memory, Optional.empty(), Optional.empty());
    }

    private WatchCache(
            GroupResource resource,
            ObjectIndexer indexer,
            CacheMemory memory,
            Optional<UnaryOperator<byte[]>> reduction,
            Optional<WatchCache> reduced) {
        this.reduction = reduction;
        this.reduced = reduced;
        this.resource = resource;
        this.indexer = indexer;
        this.memory = memory;
        events = new EventRing(memory.historyScale());
        present = Snapshot.empty(indexer.groupField());
    }

    /**
     * A cache that has a {@link #reduced} one, whose objects' JSON has passed through a function.
     */
    public static WatchCache withReduced(
            GroupResource resource,
            ObjectIndexer indexer,
            CacheMemory memory,
            UnaryOperator<byte[]> reduction) {
        var reduced =
                new WatchCache(resource, indexer, memory, Optional.of(reduction), Optional.empty());
        return new WatchCache(resource, indexer, memory, Optional.empty(), Optional.of(reduced));
    }

    /**
     * A second cache with a few fields of the same objects. An update of other fields is no event
     * there, so it costs that cache's watchers nothing.
     */
    public Optional<WatchCache> reduced() {
        return reduced;
    }

    public GroupResource resource() {
        return resource;
    }

    /** The field that {@link Scope.Group} is about, if there is one. */
    public Optional<String> groupField() {
        return indexer.groupField();
    }

    /** Runs an action after each change, on the feed's thread; it must be short. */
    public AutoCloseable onChange(Runnable action) {
        listeners.add(action);
        return () -> listeners.remove(action);
    }

    /** As {@link #onChange}, with the path of each changed object; empty after a reload. */
    public AutoCloseable onObjectChange(Consumer<Optional<String>> listener) {
        objectListeners.add(listener);
        return () -> objectListeners.remove(listener);
    }

    /** Is called on the feed's thread after the snapshot has changed, and must be short. */
    public interface GroupListener {
        /** An object with this value of the group field was added, changed or deleted. */
        void changed(String group);

        /** Any group may have changed. */
        void reloaded();
    }

    /** Adds a listener for the life of this cache. */
    public void onGroupChange(GroupListener listener) {
        groupListeners.add(listener);
    }

    public CacheMemory memory() {
        return memory;
    }

    /** The {@link CachedObject#costBytes} that an object of this resource would have. */
    public int costOf(byte[] json) {
        return indexer.index(
                        "",
                        new KeyValue(
                                Bytes.EMPTY, Bytes.wrap(json), Revision.ZERO, Revision.ZERO, 0))
                .costBytes();
    }

    public Snapshot snapshot() {
        return present;
    }

    public Optional<CachedObject> find(String path) {
        return present.find(path);
    }

    /**
     * The objects of a past revision.
     *
     * @return empty if changes after that revision are no longer known here
     */
    public Optional<Snapshot> at(Revision revision) {
        Snapshot past;
        List<CacheEvent> later;
        synchronized (lock) {
            if (events.horizon().isAfter(revision)) {
                return Optional.empty();
            }
            past = present;
            later = events.from(events.firstAfter(revision), Integer.MAX_VALUE);
        }
        for (var event : later.reversed()) {
            past =
                    event.previous().isPresent()
                            ? past.with(event.previous().get())
                            : past.without(event.object());
        }
        return Optional.of(past.at(revision));
    }

    /** The oldest revision from which a watch can still start. */
    public Revision horizon() {
        synchronized (lock) {
            return events.horizon();
        }
    }

    /** The present state, and a cursor over what follows it; as one step. */
    public Opened openAtPresent(Scope scope) {
        synchronized (lock) {
            return new Opened(
                    present, new WatchCursor(this, scope, events.end(), present.revision()));
        }
    }

    /**
     * A cursor over the changes after a revision.
     *
     * @return empty if changes after that revision are no longer known here
     */
    public Optional<WatchCursor> openAfter(Revision revision, Scope scope) {
        synchronized (lock) {
            return events.horizon().isAfter(revision)
                    ? Optional.empty()
                    : Optional.of(
                            new WatchCursor(this, scope, events.firstAfter(revision), revision));
        }
    }

    /** A state and the cursor that continues it. */
    public record Opened(Snapshot state, WatchCursor cursor) {}

    /**
     * The events from a position on, which stays where it is.
     *
     * @return empty if some are lost, or the cache is closed and nothing is left
     */
    Optional<List<CacheEvent>> peek(Waiters.Position position, int max) {
        synchronized (lock) {
            long first = position.isWaiting() ? events.end() : position.next();
            return !events.reaches(first) || (closed && first == events.end())
                    ? Optional.empty()
                    : Optional.of(events.from(first, max));
        }
    }

    /**
     * Moves a position over events that {@link #peek} returned.
     *
     * @param onMore runs once when {@link #peek} has more to report, which may be at once. The next
     *     call replaces it.
     */
    void advance(Waiters.Position position, int count, Runnable onMore) {
        synchronized (lock) {
            position.advance(count);
            if (position.isWaiting() || (position.next() == events.end() && !closed)) {
                waiters.add(position, onMore);
                return;
            }
        }
        onMore.run();
    }

    void leave(Waiters.Position position) {
        synchronized (lock) {
            waiters.remove(position);
        }
    }

    /** Runs a change under the lock. Watchers are woken afterwards, since each takes it next. */
    private void change(Runnable change) {
        try {
            synchronized (lock) {
                change.run();
            }
        } finally {
            takeWoken().forEach(Runnable::run);
        }
    }

    private List<Runnable> takeWoken() {
        synchronized (lock) {
            return waiters.takeWoken();
        }
    }

    /** How many watchers wait for events just now. */
    int waiting() {
        synchronized (lock) {
            return waiters.count();
        }
    }

    /** Takes over changes of the store, in order; all of a revision at once. */
    void apply(List<Change> changes) {
        var indexed = new ArrayList<Optional<CachedObject>>(changes.size());
        for (var change : changes) {
            indexed.add(
                    change.event() instanceof WatchEvent.Put put
                            ? Optional.of(index(change.path(), put.entry()))
                            : Optional.empty());
        }
        change(() -> {
            var next = present;
            for (int i = 0; i < changes.size(); i++) {
                next = apply(next, changes.get(i), indexed.get(i));
            }
            present = next;
        });
        groupListeners.forEach(listener -> changedGroups.forEach(listener::changed));
        changedGroups.clear();
        for (var listener : objectListeners) {
            changes.forEach(change -> listener.accept(Optional.of(change.path())));
        }
        listeners.forEach(Runnable::run);
    }

    /** An entry of the store as this cache keeps it. */
    CachedObject index(String path, KeyValue entry) {
        if (reduction.isEmpty()) {
            return memory.retained(indexer.index(path, entry), entry);
        }
        // The store does not have this body, so it stays on the heap.
        var value = Bytes.wrap(reduction.get().apply(entry.value().array()));
        return indexer.index(
                path,
                new KeyValue(
                        entry.key(), value, entry.created(), entry.modified(), entry.version()));
    }

    /** The feed's thread only: as the only writer of the events it needs no lock. */
    long eventBytes() {
        return events.sizeBytes();
    }

    /** Drops the oldest eighth of the events, and returns how many bytes that freed. */
    long dropOldestEvents() {
        synchronized (lock) {
            long before = events.sizeBytes();
            events.shrinkTo(before / 8 * 7);
            return before - events.sizeBytes();
        }
    }

    /** A change of the store with the object's part of its key. */
    record Change(String path, WatchEvent event) {}

    private Snapshot apply(Snapshot state, Change change, Optional<CachedObject> object) {
        var revision = change.event().revision();
        var before = state.find(change.path());
        if (reduction.isPresent() && heldJson(before).equals(heldJson(object))) {
            return state.at(revision);
        }
        if (object.isEmpty() && before.isPresent() && before.get().body() instanceof BodyInStore) {
            change.event().previous().ifPresent(memory.bodies()::remember);
        }
        if (object.isPresent()) {
            var type = before.isPresent() ? CacheEvent.Type.MODIFIED : CacheEvent.Type.ADDED;
            append(new CacheEvent(type, object.get(), before, revision, memory.encodings()));
            return state.with(object.get(), before).at(revision);
        }
        if (before.isPresent()) {
            append(
                    new CacheEvent(
                            CacheEvent.Type.DELETED,
                            before.get(),
                            before,
                            revision,
                            memory.encodings()));
            return state.without(before.get()).at(revision);
        }
        return state.at(revision);
    }

    private static Optional<Bytes> heldJson(Optional<CachedObject> object) {
        return object.map(one -> Bytes.wrap(one.body().held().orElseThrow().bytes()));
    }

    private void append(CacheEvent event) {
        events.append(event);
        waiters.wake(concerned(event), events.end() - 1);
    }

    private List<Scope> concerned(CacheEvent event) {
        var object = event.object();
        var scopes = new ArrayList<Scope>();
        scopes.add(Scope.ALL);
        scopes.add(new Scope.One(object.path()));
        if (!object.namespace().isEmpty()) {
            scopes.add(new Scope.Namespace(object.namespace()));
        }
        if (groupField().isPresent()) {
            addGroups(scopes, object);
            // Who saw the object in another group is told that it left.
            event.previous().ifPresent(previous -> addGroups(scopes, previous));
        }
        for (String field : waiters.fields()) {
            scopes.add(new Scope.Field(field, object.field(field)));
            event.previous().ifPresent(old -> scopes.add(new Scope.Field(field, old.field(field))));
        }
        return scopes;
    }

    private void addGroups(List<Scope> scopes, CachedObject object) {
        String value = Snapshot.group(object, groupField().orElseThrow());
        changedGroups.add(value);
        scopes.add(new Scope.Group(value, ""));
        if (!object.namespace().isEmpty()) {
            scopes.add(new Scope.Group(value, object.namespace()));
        }
    }

    /** Starts anew from a state of the store; watchers of before are overtaken. */
    void replace(Snapshot next, Revision revision) {
        change(() -> {
            present = next.at(revision);
            long lost = events.end();
            events.clear(revision);
            waiters.wakeAll(lost);
        });
        groupListeners.forEach(GroupListener::reloaded);
        objectListeners.forEach(listener -> listener.accept(Optional.empty()));
        listeners.forEach(Runnable::run);
    }

    /** Wakes all watchers without an event. */
    public void wakeWatchers() {
        change(() -> waiters.wakeAll(events.end()));
    }

    /** The resource is gone, or is kept in another cache now: watchers end after what is here. */
    public void close() {
        change(() -> {
            closed = true;
            waiters.wakeAll(events.end());
        });
    }
}
