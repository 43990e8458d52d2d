package io.trireme.store.ratis.log;

import io.trireme.store.ratis.metrics.LogProgress;

import org.apache.ratis.util.function.CheckedRunnable;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The log's changes that wait for the disk. Whichever thread calls {@link #sync} writes all of them
 * in order, and they share one flush. Their number is bounded by the callers: a leader has a limit
 * on entries in flight, and a follower takes none while its disk stalls.
 */
final class LogQueue implements Closeable {
    private final LogWriter writer;
    private final LogProgress progress;
    private final Executor delayed;
    private final Consumer<Throwable> onFault;
    private final Queue<Change> waiting = new ConcurrentLinkedQueue<>();
    private final Lock writing = new ReentrantLock();
    private final Lock syncingMark = new ReentrantLock();
    private final AtomicBoolean markDue = new AtomicBoolean();

    /** A sync that is repeated after a failure may succeed without the data, so none is. */
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /**
     * @param onDurable runs after the flush, in the order of the changes, and must not block
     */
    private record Change(
            CheckedRunnable<IOException> write, Runnable onDurable, CompletableFuture<Void> done) {}

    LogQueue(
            LogWriter writer, LogProgress progress, Executor delayed, Consumer<Throwable> onFault) {
        this.writer = writer;
        this.progress = progress;
        this.delayed = delayed;
        this.onFault = onFault;
    }

    CompletableFuture<Void> add(CheckedRunnable<IOException> write, Runnable onDurable) {
        var change = new Change(write, onDurable, new CompletableFuture<>());
        waiting.add(change);
        return change.done();
    }

    /** Returns when all changes so far are durable or have failed. */
    void sync() {
        List<Change> taken = new ArrayList<>();
        Throwable failed;
        writing.lock();
        try {
            for (Change change; (change = waiting.poll()) != null; ) {
                taken.add(change);
            }
            attempt(() -> write(taken));
            failed = failure.get();
        } finally {
            progress.taskFinished();
            writing.unlock();
        }
        // Outside the lock, since Ratis takes its own when it hears of the result.
        for (Change change : taken) {
            if (failed == null) {
                change.done().complete(null);
            } else {
                change.done().completeExceptionally(failed);
            }
        }
    }

    private void write(List<Change> changes) throws IOException {
        for (Change change : changes) {
            change.write().run();
        }
        writer.flush();
        changes.forEach(change -> change.onDurable().run());
        if (!changes.isEmpty() && !markDue.getAndSet(true)) {
            delayed.execute(this::syncMark);
        }
    }

    private void syncMark() {
        syncingMark.lock();
        try {
            markDue.set(false);
            attempt(writer::syncMark);
        } finally {
            syncingMark.unlock();
        }
    }

    /** Runs work on the log's files at once, unless the log has failed. It fails with the work. */
    void attempt(CheckedRunnable<IOException> work) {
        try {
            if (failure.get() == null) {
                work.run();
            }
        } catch (IOException | RuntimeException | Error e) {
            if (failure.compareAndSet(null, e)) {
                onFault.accept(e);
            }
        }
    }

    void requireWorking() throws IOException {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("the Raft log cannot be written: " + failed, failed);
        }
    }

    /** Fails the changes that still wait. Nothing has acknowledged them. */
    @Override
    public void close() throws IOException {
        writing.lock();
        syncingMark.lock();
        try (writer) {
            if (failure.compareAndSet(null, new IOException("the Raft log is closed"))) {
                writer.settle();
            }
        } finally {
            syncingMark.unlock();
            writing.unlock();
            sync();
        }
    }
}
