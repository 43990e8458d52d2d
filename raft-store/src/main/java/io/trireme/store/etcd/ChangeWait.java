package io.trireme.store.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.StatusRuntimeException;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lets a call wait on its own thread until keys change. When its client is gone or out of time, or
 * the door ends the call, the wait ends with the error that says so.
 */
final class ChangeWait implements LongRunningCalls.LastingCall, AutoCloseable {
    /** A century. */
    static final Duration FOREVER = Duration.ofDays(36_500);

    private final Store store;
    private final LongRunningCalls calls;
    private final Context call = Context.current();

    /** gRPC runs this at once, though the call's own thread is busy here. */
    private final Context.CancellationListener gone =
            context -> end(Contexts.statusFromCancelled(context).asRuntimeException());

    /** Why the call must end, or null; guarded by this. */
    private StatusRuntimeException ended;

    /** What is waited with, or null; guarded by this. */
    private Watch watch;

    private ChangeWait(Store store, LongRunningCalls calls) {
        this.store = store;
        this.calls = calls;
    }

    /** Of the call of this thread. */
    static ChangeWait open(Store store, LongRunningCalls calls) {
        var wait = new ChangeWait(store, calls);
        calls.add(wait);
        wait.call.addListener(wait.gone, LongWait.OFF_EVENT_LOOP);
        return wait;
    }

    /**
     * Waits for the first event of a range that is wanted.
     *
     * @param from the first revision that matters
     * @return its revision; nothing if the time is over or the events are compacted, so that the
     *     caller has to look for itself
     * @throws StatusRuntimeException if the call must end
     */
    Optional<Revision> next(
            KeyRange range, Revision from, Duration limit, Predicate<WatchEvent> wanted) {
        long begun = System.nanoTime();
        try (Watch events = watch(range, from)) {
            Duration left = limit;
            while (left.isPositive()) {
                switch (events.poll(left)) {
                    case Watch.Events(var some, _) -> {
                        Optional<WatchEvent> first = some.stream().filter(wanted).findFirst();
                        if (first.isPresent()) {
                            return first.map(WatchEvent::revision);
                        }
                    }
                    case Watch.Compacted _ -> {
                        return Optional.empty();
                    }
                    case Watch.Closed _ -> {
                        requireWanted();
                        throw EtcdErrors.stopped();
                    }
                }
                left = limit.minusNanos(System.nanoTime() - begun);
            }
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw EtcdErrors.stopped();
        }
    }

    private synchronized Watch watch(KeyRange range, Revision from) {
        requireWanted();
        watch = store.watch(range, from);
        watch.reportProgressFrom(Revision.MAX);
        return watch;
    }

    /** Throws why the call must end, if it must. */
    synchronized void requireWanted() {
        if (ended != null) {
            throw ended;
        }
    }

    @Override
    public synchronized void end(StatusRuntimeException why) {
        if (ended == null) {
            ended = why;
        }
        if (watch != null) {
            watch.close();
        }
    }

    @Override
    public void close() {
        call.removeListener(gone);
        calls.remove(this);
    }
}
