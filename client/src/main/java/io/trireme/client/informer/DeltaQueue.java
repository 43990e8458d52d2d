package io.trireme.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;

/**
 * What the reflector saw and the cache does not have yet. Of several changes of one object only the
 * last is kept, and a full state replaces all before it; so the queue never holds more than two
 * states of the collection, however slow the handlers are.
 */
final class DeltaQueue<T extends HasMetadata> {
    /** The last known change of one object. */
    sealed interface Change<T> {}

    record Present<T>(T object) implements Change<T> {}

    record Gone<T>(T lastState) implements Change<T> {}

    /**
     * Everything that waited, to be applied in this order.
     *
     * @param replacement the full state, when there was a new one
     * @param changes what came after it, in order of each object's last change
     * @param resourceVersion where the collection is afterwards; empty when unknown yet
     * @param joined handlers that have heard nothing yet, to be told of the state before this batch
     *     and then taken off the list
     * @param replay whether the others are to be told of that state again
     * @param replayed namespaces of whose objects alone they are to be told again
     */
    record Batch<T extends HasMetadata>(
            Optional<Map<ObjectKey, T>> replacement,
            SequencedMap<ObjectKey, Change<T>> changes,
            String resourceVersion,
            List<EventHandler<T>> joined,
            boolean replay,
            Set<String> replayed) {}

    private Optional<Map<ObjectKey, T>> replacement = Optional.empty();
    private SequencedMap<ObjectKey, Change<T>> changes = new LinkedHashMap<>();
    private List<EventHandler<T>> joined = new ArrayList<>();
    private String resourceVersion = "";
    private boolean replay;
    private Set<String> replayed = new TreeSet<>();
    private boolean dirty;
    private boolean closed;

    /**
     * Has a permit while dirty or closed. A semaphore, because {@code notify} costs a virtual
     * thread an extra context switch.
     */
    private final Semaphore ready = new Semaphore(0);

    synchronized void replace(Map<ObjectKey, T> objects, String newResourceVersion) {
        replacement = Optional.of(objects);
        changes.clear();
        progress(newResourceVersion);
    }

    synchronized void put(T object) {
        changeTo(ObjectKey.of(object), new Present<>(object), object);
    }

    synchronized void remove(T lastState) {
        changeTo(ObjectKey.of(lastState), new Gone<>(lastState), lastState);
    }

    private synchronized void changeTo(ObjectKey key, Change<T> change, T object) {
        changes.remove(key);
        changes.put(key, change);
        progress(object.getMetadata().getResourceVersion());
    }

    /** All changes up to this version have been given. */
    synchronized void progress(String newResourceVersion) {
        resourceVersion = newResourceVersion;
        signal();
    }

    synchronized void join(EventHandler<T> handler) {
        joined.add(handler);
        signal();
    }

    /** All handlers shall hear of every object again, as added. */
    synchronized void replay() {
        replay = true;
        signal();
    }

    /** The same of the objects of one namespace. */
    synchronized void replay(String namespace) {
        replayed.add(namespace);
        signal();
    }

    /** Waits for something to apply; empty when the queue is closed. */
    Optional<Batch<T>> take() throws InterruptedException {
        ready.acquire();
        return drain();
    }

    private synchronized void signal() {
        if (!dirty) {
            dirty = true;
            ready.release();
        }
    }

    private synchronized Optional<Batch<T>> drain() {
        if (closed) {
            ready.release();
            return Optional.empty();
        }
        var batch = new Batch<>(replacement, changes, resourceVersion, joined, replay, replayed);
        replacement = Optional.empty();
        changes = new LinkedHashMap<>();
        joined = new ArrayList<>();
        replay = false;
        replayed = new TreeSet<>();
        dirty = false;
        return Optional.of(batch);
    }

    synchronized void close() {
        closed = true;
        signal();
    }
}
