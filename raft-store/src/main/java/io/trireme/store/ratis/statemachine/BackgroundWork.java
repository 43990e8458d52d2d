package io.trireme.store.ratis.statemachine;

import io.trireme.store.core.Compaction;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * What a member's state needs and no entry waits for: checkpoints, so that the log behind them can
 * go, and the deletion of what was compacted. One thread does both, in the order in which they were
 * asked for; asking never blocks.
 *
 * <p>It may end at any line: only a whole checkpoint counts, and a deletion goes on behind its last
 * step when it is next asked for. What fails is a fault of the member, unless its rows were closed.
 */
final class BackgroundWork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundWork.class);
    private static final int STEP_CHANGES = 512;

    private static final long CLOSE_SECONDS_MAX = 30;

    private final LocalState state;
    private final Snapshots snapshots;
    private final CheckpointTrigger trigger;
    private final FlushTrigger flushes = new FlushTrigger(System.nanoTime());
    private final ExecutorService thread;
    private final Consumer<Throwable> onFault;

    /** Incomplete from when a checkpoint is asked for until it is made. */
    private volatile CompletableFuture<Void> checkpointing =
            CompletableFuture.completedFuture(null);

    /** From when a deletion is asked for until it begins: one that runs may miss a new floor. */
    private final AtomicBoolean deletionAsked = new AtomicBoolean();

    /** Has a thread of its own, which starts with the first task. */
    static BackgroundWork open(
            StoreConfig config,
            LocalState state,
            Snapshots snapshots,
            Consumer<Throwable> onFault) {
        ThreadFactory factory =
                Thread.ofPlatform()
                        .daemon()
                        .name("store-" + config.self() + "-background")
                        .factory();
        return new BackgroundWork(
                config.limits(),
                state,
                snapshots,
                Executors.newSingleThreadExecutor(factory),
                onFault);
    }

    /**
     * @param thread runs one task after the other; is shut down by {@link #close}
     * @param onFault told on that thread what failed
     */
    BackgroundWork(
            StoreLimits limits,
            LocalState state,
            Snapshots snapshots,
            ExecutorService thread,
            Consumer<Throwable> onFault) {
        this.state = state;
        this.snapshots = snapshots;
        this.trigger = new CheckpointTrigger(limits);
        this.thread = thread;
        this.onFault = onFault;
    }

    /** An entry came from the log, which grows by it until the next checkpoint. */
    void logged(int bytes) {
        trigger.logged(bytes);
    }

    /** Counts an applied entry, and asks for a flush if one is due. */
    void applied() {
        if (flushes.applied(System.nanoTime(), () -> state.rows().sizeBytes())) {
            run(() -> state.rows().flush());
        }
    }

    /**
     * Asks for a checkpoint if one is due and none is on its way.
     *
     * @return the index of the last one made, or {@link RaftLog#INVALID_LOG_INDEX}
     */
    long checkpointIfDue() {
        long made = latestIndex();
        if (trigger.isDue(state.applied().value() - made)) {
            askForCheckpoint();
        }
        return made;
    }

    /**
     * Asks for a checkpoint unless the last one is recent.
     *
     * @return completes when none is on its way; possibly never if the member stops
     */
    CompletableFuture<Void> checkpointIfStale() {
        if (trigger.isStale(state.applied().value() - latestIndex())) {
            askForCheckpoint();
        }
        return checkpointing.copy();
    }

    private long latestIndex() {
        SnapshotInfo latest = snapshots.getLatestSnapshot();
        return latest == null ? RaftLog.INVALID_LOG_INDEX : latest.getIndex();
    }

    private synchronized void askForCheckpoint() {
        if (checkpointing.isDone()) {
            var asked = new CompletableFuture<Void>();
            checkpointing = asked;
            run(() -> {
                try {
                    checkpoint();
                } finally {
                    asked.complete(null);
                }
            });
        }
    }

    /**
     * Takes a checkpoint and deletes all earlier ones.
     *
     * @return completes with false if an earlier one is being sent
     * @throws RejectedExecutionException if the member has stopped
     */
    Future<Boolean> replaceCheckpoints() {
        return thread.submit(() -> {
            checkpoint();
            return snapshots.keepNewest(1);
        });
    }

    private void checkpoint() {
        Path fresh = snapshots.begin();
        long mark = trigger.mark();
        state.rows().checkpoint(fresh);
        TermIndex entry = Applied.decode(state.rows().readOnly(fresh, Applied.ROW)).orElseThrow();
        snapshots.finish(fresh, entry);
        trigger.made(mark);
        LOG.atInfo().addKeyValue("entry", entry).log("checkpoint created");
    }

    /** Asks for the deletion of all that the floor gave up by the time it begins. */
    void deleteCompacted() {
        if (deletionAsked.compareAndSet(false, true)) {
            run(() -> {
                deletionAsked.set(false);
                deleteInSteps();
            });
        }
    }

    /** A checkpoint that is due goes between two steps: else the log would grow on. */
    private void deleteInSteps() {
        while (!thread.isShutdown()) {
            if (!checkpointing.isDone()) {
                deleteCompacted();
                return;
            }
            long begun = System.nanoTime();
            // Between the parts of an entry a view would not show what the last step did.
            try (var _ = state.rows().requireWhole();
                    RowView view = state.rows().view()) {
                Optional<PendingRows> step = Compaction.planStep(view, STEP_CHANGES);
                if (step.isEmpty()) {
                    state.deleted().advance(StateHead.read(view).floor().value());
                    return;
                }
                // Under the view's lock: the rows cannot be replaced between plan and write.
                state.write(step.get());
            }
            rest(System.nanoTime() - begun);
        }
    }

    /** Leaves processors and disk to the clients for as long as a step has taken. */
    private static void rest(long nanos) {
        LockSupport.parkNanos(nanos);
    }

    private void run(Runnable task) {
        try {
            thread.execute(() -> runWatched(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("the member stopped before background work", e);
        }
    }

    private void runWatched(Runnable task) {
        try {
            task.run();
        } catch (RocksRows.ClosedException e) {
            LOG.debug("the member stopped during background work", e);
        } catch (RuntimeException | Error e) {
            LOG.atError().setCause(e).log("background work on the state failed");
            onFault.accept(e);
        }
    }

    /**
     * Waits until a deletion has ended its step and a checkpoint that was asked for is made, but no
     * longer than {@value #CLOSE_SECONDS_MAX} s.
     */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.atWarn().log("background work on the state did not finish in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
