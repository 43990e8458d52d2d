package io.trireme.store.ratis.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.core.Command;
import io.trireme.store.core.CompactionProgress;
import io.trireme.store.core.Entry;
import io.trireme.store.core.Invariant;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateTransition;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.rows.Applied;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** On rows in RocksDB; the test is the thread. */
class BackgroundWorkTest {
    private static final int CHECKPOINT_ENTRIES = 3;

    /** More changes than one step of a deletion takes. */
    private static final int MANY = 1_000;

    private final UUID client = new UUID(7, 7);
    private final Snapshots snapshots = new Snapshots();
    private final Tasks tasks = new Tasks();
    private final List<Throwable> faults = new ArrayList<>();

    @TempDir private Path root;
    private Path checkpoints;
    private LocalState state;
    private BackgroundWork background;

    @BeforeEach
    void open() throws IOException {
        StoreLimits limits = StoreLimits.DEFAULT.withSnapshotEntries(CHECKPOINT_ENTRIES);
        state = LoneState.open(root);
        checkpoints = root.resolve("checkpoints");
        snapshots.open(checkpoints);
        background = new BackgroundWork(limits, state, snapshots, tasks, faults::add);
    }

    @AfterEach
    void close() {
        state.rows().close();
    }

    @Test
    void aCheckpointIsMadeOnceWhenItIsDue() {
        put(CHECKPOINT_ENTRIES - 1);
        assertEquals(-1, background.checkpointIfDue());
        assertEquals(0, tasks.waiting.size());
        put(1);
        assertEquals(-1, background.checkpointIfDue());
        assertEquals(-1, background.checkpointIfDue());
        assertEquals(1, tasks.waiting.size());
        put(1);
        tasks.runNext();
        long last = state.applied().value();
        assertEquals(last, background.checkpointIfDue());
        assertEquals(last, Snapshots.newestIndex(checkpoints));
        assertEquals(0, tasks.waiting.size());
    }

    @Test
    void aStaleCheckpointIsReplacedBeforeItIsDueAndARecentOneIsNot() {
        put(1);
        var made = background.checkpointIfStale();
        assertFalse(made.isDone());
        tasks.runNext();
        assertTrue(made.isDone());
        assertEquals(state.applied().value(), Snapshots.newestIndex(checkpoints));
        assertTrue(background.checkpointIfStale().isDone());
        assertEquals(0, tasks.waiting.size());
    }

    @Test
    void whatWasCompactedIsDeletedUpToTheFloorOfThatMoment() {
        put(MANY);
        compact(10);
        background.deleteCompacted();
        background.deleteCompacted();
        assertEquals(1, tasks.waiting.size());
        compact(MANY);
        tasks.runNext();
        assertEquals(MANY, state.deleted().value());
        assertEquals(MANY, deletedOnDisk());
        compact(MANY + 1);
        background.deleteCompacted();
        tasks.runNext();
        assertEquals(MANY + 1, state.deleted().value());
    }

    @Test
    void aCheckpointGoesBetweenTwoStepsOfADeletion() {
        put(MANY);
        compact(MANY);
        background.deleteCompacted();
        tasks.beforeStep(2, background::checkpointIfDue);
        tasks.runNext();
        long partly = deletedOnDisk();
        assertTrue(partly > 1 && partly < MANY, "deleted up to " + partly);
        tasks.runNext();
        assertEquals(state.applied().value(), Snapshots.newestIndex(checkpoints));
        assertEquals(partly, deletedOnDisk());
        tasks.runNext();
        assertEquals(MANY, state.deleted().value());
    }

    @Test
    void aDeletionEndsAfterTheStepInWhichTheMemberCloses() {
        put(MANY);
        compact(MANY);
        background.deleteCompacted();
        tasks.beforeStep(2, background::close);
        tasks.runNext();
        assertEquals(-1, state.deleted().value());
        background.deleteCompacted();
        background.checkpointIfDue();
        assertEquals(0, tasks.waiting.size());
        assertEquals(List.of(), faults);
    }

    @Test
    void aFailureIsAFaultAndTheNextCheckpointIsTriedAnew() throws IOException {
        put(CHECKPOINT_ENTRIES);
        Files.delete(checkpoints);
        background.checkpointIfDue();
        tasks.runNext();
        assertEquals(1, faults.size());
        assertInstanceOf(Invariant.BrokenInvariantException.class, faults.getFirst());
        Files.createDirectory(checkpoints);
        background.checkpointIfDue();
        tasks.runNext();
        assertEquals(state.applied().value(), background.checkpointIfDue());
        assertEquals(1, faults.size());
    }

    @Test
    void rowsThatWereClosedAreNoFault() {
        put(CHECKPOINT_ENTRIES);
        background.deleteCompacted();
        background.checkpointIfDue();
        state.rows().close();
        tasks.runNext();
        tasks.runNext();
        assertEquals(List.of(), faults);
    }

    /** Entries of one change each; the first has revision 2. */
    private void put(int entries) {
        var put = new Command.Commit(Transaction.put(Bytes.utf8("/a"), Bytes.utf8("1")));
        apply(Collections.nCopies(entries, put));
    }

    private void compact(long floor) {
        apply(List.of(new Command.Compact(new Revision(floor))));
    }

    /** As the state machine does, in one write. */
    private void apply(List<? extends Command> commands) {
        long before = state.applied().value();
        List<Entry> entries = new ArrayList<>();
        for (Command command : commands) {
            entries.add(new Entry(client, before + 2 + entries.size(), List.of(command)));
        }
        var last = TermIndex.valueOf(1, before + entries.size());
        try (RowView view = state.rows().view()) {
            var result = StateTransition.apply(entries, view);
            result.changes().put(Applied.ROW, Applied.encode(last));
            state.write(result.changes());
        }
        state.applied().advance(last.getIndex());
    }

    private long deletedOnDisk() {
        try (RowView view = state.rows().view()) {
            return CompactionProgress.read(view).upTo().value();
        }
    }

    /** Runs a task when the test says so. */
    private static final class Tasks extends AbstractExecutorService {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean shutdown;
        private int looks;
        private Runnable meanwhile = () -> {};

        void runNext() {
            waiting.remove().run();
        }

        /** Before each of its steps, a deletion looks whether it may go on. */
        void beforeStep(int step, Runnable action) {
            looks = step;
            meanwhile = action;
        }

        @Override
        public boolean isShutdown() {
            if (--looks == 0) {
                meanwhile.run();
            }
            return shutdown;
        }

        @Override
        public void execute(Runnable task) {
            if (shutdown) {
                throw new RejectedExecutionException();
            }
            waiting.add(task);
        }

        @Override
        public void shutdown() {
            shutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isTerminated() {
            return shutdown && waiting.isEmpty();
        }

        @Override
        public boolean awaitTermination(long limit, TimeUnit unit) {
            return isTerminated();
        }
    }
}
