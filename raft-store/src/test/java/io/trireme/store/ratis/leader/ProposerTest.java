package io.trireme.store.ratis.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.overload.LoadShedder;
import io.trireme.store.Bytes;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.metrics.StoreMetrics;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Writers of a member whose leader does not keep up. */
@Timeout(60)
final class ProposerTest {
    private static final int WAITING_MAX = 2;
    private static final int WAITING_BYTES_MAX = 64 << 10;
    private static final int MORE_THAN_HALF_BYTES = 40 << 10;
    private static final Duration LONG = Duration.ofSeconds(30);

    private volatile int depth = 1;
    private final CompletableFuture<Void> goesOn = new CompletableFuture<>();
    private final ScriptedLeader leader =
            new ScriptedLeader(entry -> goesOn.thenApply(_ -> ScriptedLeader.applied(entry)));
    private final Proposer proposer = proposer(leader);
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<CommandOutcome>> calls = new ArrayList<>();

    @AfterEach
    void close() {
        goesOn.complete(null);
        writers.close();
    }

    @Test
    void aWriterIsTurnedAwayWhenTooManyWaitAndTheOthersAreServed() throws Exception {
        beginInFlight(put("/flies", 1));
        beginWaiting(put("/first", 1));
        beginWaiting(put("/second", 1));

        assertThrows(StoreException.Overloaded.class, () -> proposer.propose(put("/third", 1)));

        serveAll();
        assertEquals(ScriptedLeader.OUTCOME, proposer.propose(put("/later", 1)));
        assertEquals(
                List.of(put("/flies", 1), put("/first", 1), put("/second", 1), put("/later", 1)),
                sent());
    }

    @Test
    void aWriterIsTurnedAwayWhenTooManyBytesWouldWaitUntilTheyAreGone() throws Exception {
        Command large = put("/large", MORE_THAN_HALF_BYTES);
        Command another = put("/another", MORE_THAN_HALF_BYTES);
        beginInFlight(put("/flies", 1));
        beginWaiting(large);

        assertThrows(StoreException.Overloaded.class, () -> proposer.propose(another));

        beginWaiting(put("/small", 1));
        serveAll();
        assertEquals(ScriptedLeader.OUTCOME, proposer.propose(another));
        assertEquals(List.of(put("/flies", 1), large, put("/small", 1), another), sent());
    }

    @Test
    void aWriterIsToldOfTheLeadersOverloadAsSuch() {
        var full = new ScriptedLeader(_ -> ScriptedLeader.overloaded());
        assertThrows(StoreException.Overloaded.class, () -> proposer(full).propose(put("/a", 1)));
    }

    @Test
    void aWriteThatIsAbandonedInTheQueueIsNeverSentAndFreesItsBytes() throws Exception {
        var ticket = new LoadShedder(() -> 0, () -> {}).enter("flow", 0);
        Command later = put("/later", MORE_THAN_HALF_BYTES);
        beginInFlight(put("/flies", 1));
        Future<CommandOutcome> shed =
                writers.submit(() ->
                        ticket.call(() -> proposer.propose(put("/shed", MORE_THAN_HALF_BYTES))));
        eventually(() -> proposer.waitingCount() == 1);

        ticket.abandon();
        serveAll();

        assertInstanceOf(
                StoreException.Overloaded.class,
                assertThrows(ExecutionException.class, shed::get).getCause());
        proposer.propose(later);
        assertEquals(List.of(put("/flies", 1), later), sent());
        assertEquals(2, leader.received().getLast().sequence());
    }

    @Test
    void aRequestThatHasWrittenIsNotShed() throws Exception {
        var ticket = new LoadShedder(() -> 0, () -> {}).enter("flow", 0);
        serveAll();
        ticket.call(() -> proposer.propose(put("/first", 1)));

        ticket.abandon();
        ticket.call(() -> proposer.propose(put("/second", 1)));

        assertEquals(List.of(put("/first", 1), put("/second", 1)), sent());
    }

    @Test
    void overALongRoundTripAWriteDoesNotWaitForTheOneBefore() throws Exception {
        depth = 2;
        beginInFlight(put("/first", 1));
        calls.add(writers.submit(() -> proposer.propose(put("/second", 1))));
        eventually(() -> leader.received().size() == 2);
        beginWaiting(put("/third", 1));

        serveAll();

        assertEquals(List.of(1L, 2L, 3L), leader.received().stream().map(Entry::sequence).toList());
    }

    private void beginInFlight(Command command) {
        calls.add(writers.submit(() -> proposer.propose(command)));
        eventually(() -> leader.received().size() == 1);
    }

    private void beginWaiting(Command command) {
        int before = proposer.waitingCount();
        calls.add(writers.submit(() -> proposer.propose(command)));
        eventually(() -> proposer.waitingCount() == before + 1);
    }

    private void serveAll() throws Exception {
        goesOn.complete(null);
        for (Future<CommandOutcome> call : calls) {
            assertEquals(ScriptedLeader.OUTCOME, call.get());
        }
    }

    private List<Command> sent() {
        return leader.received().stream().flatMap(entry -> entry.commands().stream()).toList();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(LONG).pollInterval(Duration.ofMillis(2)).until(condition);
    }

    private static Command put(String key, int valueBytes) {
        return new Command.Commit(
                Transaction.put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes])));
    }

    private Proposer proposer(LeaderChannel leader) {
        StoreTimeouts usual = StoreTimeouts.DEFAULT;
        var patient =
                new StoreTimeouts(
                        usual.electionTimeoutMin(), usual.electionTimeoutMax(), LONG, LONG, LONG);
        return new Proposer(
                limits(),
                patient,
                () -> depth,
                new EntryDelivery(leader, (_, _, _) -> Optional.empty(), patient),
                new StoreMetrics(new MetricRegistry(), () -> 0, () -> new DiskSpace(1, 1)));
    }

    private static StoreLimits limits() {
        StoreLimits usual = StoreLimits.DEFAULT;
        return new StoreLimits(
                /* entryBytesMax= */ WAITING_BYTES_MAX,
                usual.entryTransactionsMax(),
                /* pipelineDepthMin= */ 1,
                WAITING_MAX,
                WAITING_BYTES_MAX,
                usual.snapshotEntries(),
                usual.snapshotBytes(),
                usual.blockCacheBytes(),
                usual.writeBufferBytes(),
                usual.watchEvents(),
                usual.watchBytes());
    }
}
