package io.trireme.store.ratis.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryBounds;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.Replies;
import io.trireme.store.ratis.rows.Applied;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Entries as Ratis hands them over, one after the other. */
class StoreStateMachineTest {
    private static final LeaseId LEASE = new LeaseId(7);
    private static final UUID CLIENT = new UUID(1, 1);

    private final List<Throwable> faults = new ArrayList<>();

    @TempDir private Path root;
    private LocalState state;
    private StoreStateMachine machine;
    private long index;

    @BeforeEach
    void open() {
        state = LoneState.open(root);
        machine =
                new StoreStateMachine(
                        LoneState.config(root),
                        state,
                        new Followers(Duration.ofSeconds(1)),
                        () -> {},
                        () -> {},
                        faults::add);
    }

    @AfterEach
    void close() throws IOException {
        machine.close();
        state.rows().close();
        assertEquals(List.of(), faults);
    }

    /** More than an entry holds: it is written in parts, and watches read it from the rows. */
    @Test
    void theEndOfALargeLeaseIsSeenAsAnyOther() throws InterruptedException {
        apply(new Command.GrantLease(LEASE, 60));
        var value = Bytes.wrap(new byte[1 << 20]);
        long keys = 1 + EntryBounds.DEFAULT.partBytes() / value.sizeBytes();
        for (int i = 0; i < keys; i++) {
            var put = new Operation.Put(Bytes.utf8("/" + i), value, PutOptions.leased(LEASE));
            apply(new Command.Commit(new Transaction(List.of(), List.of(put), List.of())));
        }
        Bytes last = Bytes.utf8("/9");
        try (Watch watch = state.watches().open(KeyRange.single(last), Revision.ZERO)) {
            var ended = new Revision(1 + keys + 1);
            assertEquals(
                    new CommandOutcome.Leased(new LeaseOutcome.Ended(ended)),
                    apply(new Command.RevokeLease(LEASE)));
            var events = assertInstanceOf(Watch.Events.class, watch.poll(Duration.ZERO));
            assertEquals(ended, events.progress());
            var event = assertInstanceOf(WatchEvent.Delete.class, events.events().getFirst());
            assertEquals(last, event.key());
            assertEquals(value, event.previous().orElseThrow().value());
        }
        assertEquals(0, state.leases().remainingSeconds(LEASE));
        assertEquals(index, state.applied().value());
        assertEquals(index, Applied.of(state.rows()).orElseThrow().getIndex());
    }

    private CommandOutcome apply(Command command) {
        index++;
        Bytes entry = EntryCodec.encode(new Entry(CLIENT, index, List.of(command)));
        var logged =
                LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(index)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder()
                                        .setLogData(UnsafeByteOperations.unsafeWrap(entry.array())))
                        .build();
        var context =
                TransactionContext.newBuilder()
                        .setStateMachine(machine)
                        .setServerRole(RaftPeerRole.FOLLOWER)
                        .setLogEntry(logged)
                        .build();
        EntryReply reply = ((Replies) machine.applyTransaction(context).join()).all().getFirst();
        return assertInstanceOf(EntryReply.Applied.class, reply).outcomes().getFirst();
    }
}
