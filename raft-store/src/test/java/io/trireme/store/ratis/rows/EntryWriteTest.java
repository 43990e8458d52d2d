package io.trireme.store.ratis.rows;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Transaction;
import io.trireme.store.core.Command;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryBounds;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateReader;
import io.trireme.store.ratis.config.StoreLimits;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** An entry of the log that changes more than is held in memory, on RocksDB. */
class EntryWriteTest {
    private static final int VALUE_BYTES = 1 << 20;
    private static final int KEYS = (int) (2 * EntryBounds.DEFAULT.partBytes() / VALUE_BYTES);
    private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("/"));
    private static final LeaseId LEASE = new LeaseId(7);
    private static final UUID CLIENT = new UUID(1, 1);

    @TempDir private Path folder;
    private RocksRows rows;
    private long sequence;

    @BeforeEach
    void fill() {
        rows = open();
        apply(new Command.GrantLease(LEASE, 60));
        for (int i = 0; i < KEYS; i++) {
            var value = Bytes.wrap(new byte[VALUE_BYTES]);
            apply(
                    new Command.Commit(
                            new Transaction(
                                    List.of(),
                                    List.of(
                                            new Operation.Put(
                                                    Bytes.utf8("/" + i),
                                                    value,
                                                    PutOptions.leased(LEASE))),
                                    List.of())));
        }
    }

    private RocksRows open() {
        return RocksRows.open(
                folder.resolve("state"), folder.resolve("native"), StoreLimits.DEFAULT);
    }

    @AfterEach
    void close() {
        rows.close();
    }

    @Test
    void readersSeeAllOfItOrNothing() {
        try (RowView before = rows.view();
                var write = new EntryWrite(rows)) {
            PendingRows last = plan(write, new Command.RevokeLease(LEASE));
            assertTrue(write.isInParts());
            assertEquals(KEYS, count(rows));
            try (RowView between = rows.view()) {
                write.finish(last);
                assertEquals(0, count(rows));
                assertEquals(KEYS, count(between));
            }
            assertEquals(KEYS, count(before));
        }
    }

    /** Only a start knows that the process ended in between. */
    @Test
    void aMemberThatEndsInTheMiddleOfItBeginsWithItsNewestCheckpoint() {
        try (var write = new EntryWrite(rows)) {
            plan(write, new Command.RevokeLease(LEASE));
        }
        assertEquals(KEYS, count(rows));
        rows.close();
        rows = open();
        assertEquals(Optional.empty(), Applied.of(rows));
        assertEquals(0, count(rows));
        rows.close();
        // What is left is an empty state like any other.
        rows = open();
        apply(new Command.GrantLease(LEASE, 60));
        assertEquals(sequence, Applied.of(rows).orElseThrow().getIndex());
    }

    @Test
    void aCheckpointHoldsWholeEntriesOnly() throws InterruptedException {
        Path checkpoint = folder.resolve("checkpoint");
        Thread background;
        try (var write = new EntryWrite(rows)) {
            PendingRows last = plan(write, new Command.RevokeLease(LEASE));
            background = Thread.ofPlatform().start(() -> rows.checkpoint(checkpoint));
            await().until(() -> background.getState() == Thread.State.WAITING);
            assertFalse(Files.exists(checkpoint));
            write.finish(last);
        }
        background.join();
        try (var copy = RocksRows.open(checkpoint, folder.resolve("native"), StoreLimits.DEFAULT)) {
            assertEquals(sequence, Applied.of(copy).orElseThrow().getIndex());
            assertEquals(0, count(copy));
        }
    }

    private static long count(RocksRows rows) {
        try (RowView view = rows.view()) {
            return count(view);
        }
    }

    private static long count(RowView view) {
        var found =
                (RangeOutcome.Found) new StateReader(view).range(RangeRequest.of(ALL).counting());
        return found.count();
    }

    private void apply(Command command) {
        try (var write = new EntryWrite(rows)) {
            write.finish(plan(write, command));
        }
    }

    private PendingRows plan(EntryWrite write, Command command) {
        var entry = new Entry(CLIENT, ++sequence, List.of(command));
        PendingRows last = write.apply(List.of(entry)).changes();
        last.put(Applied.ROW, Applied.encode(TermIndex.valueOf(1, sequence)));
        return last;
    }
}
