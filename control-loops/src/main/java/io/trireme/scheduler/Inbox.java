package io.trireme.scheduler;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.scheduler.framework.ClusterEvent;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The changes and tasks that wait for the scheduling thread. Changes of one object are merged, so
 * there is at most one for each object, and informers never wait for a decision.
 */
final class Inbox {
    record Batch(List<ClusterEvent<?>> changes, List<Runnable> tasks) {}

    private record Key(Class<?> kind, ObjectKey key, String uid) {}

    private final List<BooleanSupplier> replays = new ArrayList<>();
    private final Map<Key, ClusterEvent<?>> changes = new LinkedHashMap<>();
    private final List<Runnable> tasks = new ArrayList<>();

    /** A semaphore, because {@code notify} costs a virtual thread an extra context switch. */
    private final Semaphore arrivals = new Semaphore(0);

    /**
     * Whether the scheduling thread knows any objects. From then on a deletion does not cancel an
     * addition: a shared informer reports known objects as added whenever it is asked to replay.
     */
    private boolean taken;

    /** Call it before the scheduling thread starts. */
    <T extends HasMetadata> void watch(Class<T> kind, Informer<T> informer) {
        var known = new AtomicInteger();
        replays.add(() -> known.get() >= informer.list().size());
        informer.addHandler(
                new EventHandler<>() {
                    @Override
                    public void added(T object) {
                        put(ClusterEvent.added(kind, object));
                        known.incrementAndGet();
                    }

                    @Override
                    public void updated(T before, T after) {
                        put(ClusterEvent.updated(kind, before, after));
                    }

                    @Override
                    public void deleted(T object) {
                        put(ClusterEvent.deleted(kind, object));
                        known.decrementAndGet();
                    }
                });
    }

    /**
     * Whether the informers have reported their existing objects. A shared informer that had synced
     * before {@link #watch} does so later. For one thread, once the informers have synced.
     */
    boolean hasReplayed() {
        replays.removeIf(BooleanSupplier::getAsBoolean);
        return replays.isEmpty();
    }

    private synchronized <T extends HasMetadata> void put(ClusterEvent<T> change) {
        var key =
                new Key(
                        change.kind(),
                        ObjectKey.of(change.object()),
                        change.object().getMetadata().getUid());
        changes.merge(
                key,
                change,
                (earlier, _) -> {
                    if (change.after().isEmpty()) {
                        return taken ? change : null;
                    }
                    return new ClusterEvent<>(
                            change.kind(),
                            earlier.before().map(change.kind()::cast),
                            change.after());
                });
        arrivals.release();
    }

    /** The task runs after all changes that were reported before it. */
    synchronized void post(Runnable task) {
        tasks.add(task);
        arrivals.release();
    }

    /** Takes everything, after waiting at most this long for anything. */
    Batch take(long waitNanos) throws InterruptedException {
        var _ = arrivals.tryAcquire(waitNanos, TimeUnit.NANOSECONDS);
        return drain();
    }

    private synchronized Batch drain() {
        arrivals.drainPermits();
        var batch = new Batch(List.copyOf(changes.values()), List.copyOf(tasks));
        if (!batch.changes.isEmpty()) {
            changes.clear();
        }
        tasks.clear();
        taken = true;
        return batch;
    }
}
