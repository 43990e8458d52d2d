package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.Bytes;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.Compare;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Three members of which none fails; each test has keys of its own. */
@Timeout(120)
class RatisStoreIT {
    private static final AtomicInteger TESTS = new AtomicInteger();

    @TempDir private static Path folder;
    private static TestGroup group;

    private final Bytes key = Bytes.utf8("/" + TESTS.incrementAndGet() + "/a");
    private final KeyRange all = KeyRange.prefix(Bytes.utf8("/" + TESTS.get() + "/"));

    /** The last revision before the test. */
    private long before;

    @BeforeAll
    static void open() {
        group = new TestGroup(folder, StoreLimits.DEFAULT, 3).withLongDeadlines().openAll();
    }

    @AfterAll
    static void close() {
        group.close();
    }

    @BeforeEach
    void look() {
        before = group.open().getFirst().currentRevision().value();
    }

    /** That of the test's change number so many. */
    private Revision revision(int change) {
        return new Revision(before + change);
    }

    @Test
    void whatOneMemberWritesEveryMemberReadsAtOnce() {
        int value = 0;
        for (RatisStore writer : group.open()) {
            for (RatisStore reader : group.open()) {
                put(writer, "" + ++value);
                assertEquals("" + value, read(reader));
                assertEquals(revision(value), reader.currentRevision());
            }
        }
    }

    @Test
    void aFollowerSeesACommitLongBeforeTheNextHeartbeat() throws InterruptedException {
        RatisStore leader = group.store(group.awaitLeader());
        RatisStore follower = group.store(group.follower());
        Watch watch = follower.watch(all, revision(1));
        List<Long> delays = new ArrayList<>();
        for (int i = 1; i <= 40; i++) {
            put(leader, "" + i);
            long start = System.nanoTime();
            assertEquals(1, Watches.drain(watch, revision(i)).size());
            delays.add((System.nanoTime() - start) / 1_000_000);
        }
        long late = delays.stream().filter(millis -> millis > 200).count();
        assertTrue(late <= 8, "delays in ms: " + delays);
    }

    @Test
    void aTransactionOfAFollowerComparesAndAnswers() {
        RatisStore store = group.store(group.follower());
        var create =
                new Transaction(
                        List.of(new Compare.ModRevision(key, Revision.ZERO)),
                        List.of(new Operation.Put(key, Bytes.utf8("1"))),
                        List.of(new Operation.Get(KeyRange.single(key), 0)));
        assertTrue(store.commit(create).succeeded());
        TransactionOutcome second = store.commit(create);
        assertFalse(second.succeeded());
        var got =
                assertInstanceOf(
                        TransactionOutcome.OperationResult.Got.class, second.results().getFirst());
        assertEquals("1", got.entries().getFirst().value().toUtf8());
    }

    @Test
    void anAnswerThatIsTooLargeForAMessageReachesAFollower() {
        RatisStore store = group.store(group.follower());
        var value = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 8; i++) {
            store.commit(Transaction.put(Bytes.utf8(all.start().toUtf8() + i), value));
        }
        var delete =
                new Transaction(List.of(), List.of(new Operation.Delete(all, true)), List.of());
        var deleted =
                assertInstanceOf(
                        TransactionOutcome.OperationResult.Deleted.class,
                        store.commit(delete).results().getFirst());
        assertEquals(8, deleted.count());
        assertEquals(
                8L << 20,
                deleted.previous().stream().mapToLong(gone -> gone.value().sizeBytes()).sum());
        assertEquals(revision(9), store.currentRevision());
    }

    @Test
    void aTransactionThatOnlyReadsIsLinearizableAndGivesTheMembersNothingToDo() {
        RatisStore reader = group.store(group.follower());
        MetricRegistry metrics = reader.metrics().registry();
        long commits = metrics.timer("store.commit").getCount();
        long barriers = metrics.timer("store.read.barrier").getCount();
        var read =
                new Transaction(
                        List.of(new Compare.ModRevision(key, revision(40))),
                        List.of(new Operation.Get(KeyRange.single(key), 0)),
                        List.of());
        for (int i = 1; i <= 40; i++) {
            put(group.store(group.awaitLeader()), "" + i);
            assertEquals(i == 40, reader.commit(read).succeeded());
        }
        TransactionOutcome outcome = reader.commit(read);
        assertEquals(revision(40), outcome.revision());
        var got = (TransactionOutcome.OperationResult.Got) outcome.results().getFirst();
        assertEquals("40", got.entries().getFirst().value().toUtf8());
        assertEquals(commits, metrics.timer("store.commit").getCount());
        assertEquals(barriers + 41, metrics.timer("store.read.barrier").getCount());
    }

    @Test
    void watchesOfAllMembersSeeTheSameEventsInOrder() throws InterruptedException {
        List<Watch> watches = group.open().stream().map(s -> s.watch(all, revision(1))).toList();
        for (int i = 0; i < 200; i++) {
            Bytes one = Bytes.utf8(key.toUtf8() + i % 7);
            group.open().get(i % 3).commit(Transaction.put(one, Bytes.utf8("" + i)));
        }
        List<WatchEvent> first = Watches.drain(watches.getFirst(), revision(200));
        assertEquals(200, first.size());
        for (Watch watch : watches.subList(1, 3)) {
            assertEquals(first, Watches.drain(watch, revision(200)));
        }
    }

    @Test
    void compactionHoldsOnEveryMember() {
        RatisStore follower = group.store(group.follower());
        for (int i = 1; i <= 20; i++) {
            put(follower, "" + i);
        }
        assertEquals(new CompactionOutcome.Done(revision(10)), follower.compact(revision(10)));
        for (RatisStore store : group.open()) {
            assertEquals(
                    new RangeOutcome.Compacted(revision(10)),
                    store.range(RangeRequest.of(key).at(revision(9))));
            var found =
                    assertInstanceOf(
                            RangeOutcome.Found.class,
                            store.range(RangeRequest.of(key).at(revision(10))));
            assertEquals("10", found.entries().getFirst().value().toUtf8());
        }
    }

    @Test
    void concurrentWritersEachCountOnce() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Integer>> writers = new ArrayList<>();
            for (int writer = 0; writer < 30; writer++) {
                RatisStore store = group.open().get(writer % 3);
                writers.add(() -> increment(store, 20));
            }
            for (var result : threads.invokeAll(writers)) {
                assertEquals(20, result.get());
            }
        }
        assertEquals("600", read(group.open().getFirst()));
    }

    @Test
    void theLeaderKnowsHowFarItsPeersAre() {
        RatisStore leader = group.store(group.awaitLeader());
        put(leader, "1");
        StoreStatus status = leader.status();
        assertEquals(StoreStatus.Role.LEADER, status.role());
        assertEquals(3, status.peers().size());
        assertTrue(status.peers().stream().allMatch(peer -> peer.matchIndex().isPresent()));
        assertEquals(revision(1), status.revision());
        // Members propose something of their own now and then.
        await().until(() -> leader.status().lag() == 0);
    }

    @Test
    void aRequestThatIsLargerThanAnEntryIsRefused() {
        RatisStore store = group.open().getFirst();
        var tooLarge = Bytes.wrap(new byte[4 << 20]);
        assertThrows(
                StoreException.TooLarge.class, () -> store.commit(Transaction.put(key, tooLarge)));
        var large = Bytes.wrap(new byte[(4 << 20) - 1024]);
        for (RatisStore each : group.open()) {
            each.commit(Transaction.put(key, large));
        }
        assertEquals(revision(3), store.currentRevision());
    }

    private int increment(Store store, int times) {
        int done = 0;
        while (done < times) {
            var found = (RangeOutcome.Found) store.range(RangeRequest.of(key));
            Optional<KeyValue> entry = found.entries().stream().findFirst();
            Revision modified = entry.map(KeyValue::modified).orElse(Revision.ZERO);
            int value = entry.map(one -> Integer.parseInt(one.value().toUtf8())).orElse(0);
            var next =
                    new Transaction(
                            List.of(new Compare.ModRevision(key, modified)),
                            List.of(new Operation.Put(key, Bytes.utf8("" + (value + 1)))),
                            List.of());
            if (store.commit(next).succeeded()) {
                done++;
            }
        }
        return done;
    }

    private void put(Store store, String value) {
        store.commit(Transaction.put(key, Bytes.utf8(value)));
    }

    private String read(Store store) {
        var found = assertInstanceOf(RangeOutcome.Found.class, store.range(RangeRequest.of(key)));
        return found.entries().isEmpty() ? "" : found.entries().getFirst().value().toUtf8();
    }
}
