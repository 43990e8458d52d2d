package io.trireme.store.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.trireme.store.Bytes;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.ratis.config.StoreTimeouts;

import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

@Timeout(60)
final class EntryDeliveryTest {
    private static final RaftPeerId LEADER = RaftPeerId.valueOf("a");
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Entry ENTRY =
            new Entry(
                    new UUID(0, 1),
                    1,
                    List.of(
                            new Command.Commit(
                                    Transaction.put(Bytes.utf8("/a"), Bytes.utf8("1")))));

    /** A leader whose first answer is lost or a refusal; then the member stops. */
    private static final class StoppingChannel implements LeaderChannel {
        private final LeaderSignal signal = new LeaderSignal();
        private final Throwable answer;
        private boolean stopping;

        StoppingChannel(Throwable answer) {
            this.answer = answer;
        }

        @Override
        public LeaderSignal signal() {
            return signal;
        }

        @Override
        public Optional<RaftPeerId> leader() throws IOException {
            if (stopping) {
                throw new IOException("stopping");
            }
            return Optional.of(LEADER);
        }

        @Override
        public CompletableFuture<Committed> write(RaftPeerId leader, ByteString entry) {
            stopping = true;
            return CompletableFuture.failedFuture(answer);
        }
    }

    private static void deliver(Throwable firstAnswer) throws Exception {
        deliver(new StoppingChannel(firstAnswer), LONG);
    }

    private static List<CommandOutcome> deliver(LeaderChannel channel, Duration limit)
            throws Exception {
        // The codec's classes are loaded before the time runs: it must last for a first attempt.
        var _ = EntryCodec.encode(ENTRY);
        return new EntryDelivery(channel, (_, _, _) -> Optional.empty(), StoreTimeouts.DEFAULT)
                .deliver(ENTRY, System.nanoTime() + limit.toNanos());
    }

    private static LeaderNotReadyException notReady() {
        return new LeaderNotReadyException(
                RaftGroupMemberId.valueOf(LEADER, RaftGroupId.valueOf(new UUID(0, 2))));
    }

    @Test
    void whenTheMemberStopsAfterALostAnswerTheOutcomeIsUnknown() {
        assertThrows(StoreException.OutcomeUnknown.class, () -> deliver(new IOException("reset")));
    }

    @Test
    void whenTheMemberStopsAfterARefusalNothingWasApplied() {
        assertThrows(StoreException.Unavailable.class, () -> deliver(notReady()));
    }

    @Test
    void whenTheLeaderIsSilentUntilTheTimeIsOverTheOutcomeIsUnknown() {
        var silent = new ScriptedLeader(_ -> new CompletableFuture<>());
        var unknown =
                assertThrows(StoreException.OutcomeUnknown.class, () -> deliver(silent, SHORT));
        assertInstanceOf(TimeoutException.class, unknown.getCause());
    }

    @Test
    void whenTheLeaderRefusesUntilTheTimeIsOverNothingWasApplied() {
        var refusing = new ScriptedLeader(_ -> failedFuture(notReady()));
        assertThrows(StoreException.Unavailable.class, () -> deliver(refusing, SHORT));
    }

    @Test
    void anOverloadedLeaderIsNotAskedAgain() {
        var full = new ScriptedLeader(_ -> ScriptedLeader.overloaded());
        assertThrows(StoreException.Overloaded.class, () -> deliver(full, LONG));
        assertEquals(List.of(ENTRY), full.received());
    }

    /** To say "overloaded" would be to say that nothing was applied. */
    @Test
    void afterALostAnswerTheSameEntryIsSentAgainInSpiteOfAnOverload() throws Exception {
        var answers =
                List.<CompletableFuture<Committed>>of(
                                failedFuture(new IOException("reset")),
                                ScriptedLeader.overloaded(),
                                completedFuture(ScriptedLeader.applied(ENTRY)))
                        .iterator();
        var leader = new ScriptedLeader(_ -> answers.next());
        assertEquals(List.of(ScriptedLeader.OUTCOME), deliver(leader, LONG));
        assertEquals(List.of(ENTRY, ENTRY, ENTRY), leader.received());
    }

    @Test
    void aLargeEntryThatReplicatesSlowlyIsSentOnce() throws Exception {
        var slow =
                new ScriptedLeader(entry ->
                        new CompletableFuture<Committed>()
                                .completeOnTimeout(
                                        ScriptedLeader.applied(entry), 300, TimeUnit.MILLISECONDS));

        assertEquals(List.of(ScriptedLeader.OUTCOME), deliverLarge(slow, LONG));

        assertEquals(1, slow.received().size());
    }

    /** The whole call is shorter than one attempt for an entry of this size. */
    @Test
    void aLargeEntryGoesToANewLeaderWithoutWaitingForTheSilentOne() throws Exception {
        assertEquals(
                List.of(ScriptedLeader.OUTCOME),
                deliverLarge(silentLeaderWithSuccessor(), Duration.ofSeconds(8)));
    }

    @Test
    void aSmallEntryGoesToANewLeaderBeforeItsAttemptTimesOut() throws Exception {
        var timeouts = new StoreTimeouts(SHORT, LONG, LONG, LONG, LONG);
        var delivery =
                new EntryDelivery(
                        silentLeaderWithSuccessor(), (_, _, _) -> Optional.empty(), timeouts);

        assertEquals(
                List.of(ScriptedLeader.OUTCOME),
                delivery.deliver(ENTRY, System.nanoTime() + LONG.toNanos()));
    }

    private static LeaderChannel silentLeaderWithSuccessor() {
        var successor = RaftPeerId.valueOf("b");
        return new LeaderChannel() {
            private final LeaderSignal signal = new LeaderSignal();
            private RaftPeerId leader = LEADER;

            @Override
            public LeaderSignal signal() {
                return signal;
            }

            @Override
            public Optional<RaftPeerId> leader() {
                return Optional.of(leader);
            }

            @Override
            public CompletableFuture<Committed> write(RaftPeerId to, ByteString entry) {
                leader = successor;
                return to.equals(successor)
                        ? completedFuture(ScriptedLeader.applied(ENTRY))
                        : new CompletableFuture<>();
            }
        };
    }

    /** Delivers 4 MiB where an attempt for a small entry lasts 50 ms. */
    private static List<CommandOutcome> deliverLarge(LeaderChannel channel, Duration limit)
            throws Exception {
        var put = Transaction.put(Bytes.utf8("/a"), Bytes.wrap(new byte[4 << 20]));
        var timeouts = new StoreTimeouts(SHORT, LONG, Duration.ofMillis(50), LONG, LONG);
        return new EntryDelivery(channel, (_, _, _) -> Optional.empty(), timeouts)
                .deliver(
                        new Entry(new UUID(0, 1), 1, List.of(new Command.Commit(put))),
                        System.nanoTime() + limit.toNanos());
    }
}
