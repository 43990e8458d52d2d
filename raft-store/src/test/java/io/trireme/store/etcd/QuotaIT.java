package io.trireme.store.etcd;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.core.EntryBounds;
import io.trireme.store.core.HistoryRetention;
import io.trireme.store.core.SpaceQuota;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.TestGroup;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreUpkeep;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Three members with the smallest quota, and the real etcdctl. */
@Timeout(120)
class QuotaIT {
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";
    private static final Bytes LARGE = Bytes.wrap(new byte[64 << 10]);

    /** Puts of {@link #LARGE} that pass any bound, unless they are refused. */
    private static final int MANY = 400;

    @TempDir private static Path folder;

    private static EtcdGroup open(String name, HistoryRetention retention) {
        return open(name, SpaceQuota.BYTES_MIN, retention);
    }

    private static EtcdGroup open(String name, long quotaBytes, HistoryRetention retention) {
        var upkeep = new StoreUpkeep(new SpaceQuota(quotaBytes), retention);
        var members = new TestGroup(folder.resolve(name), StoreLimits.DEFAULT, upkeep, 3);
        return new EtcdGroup(folder.resolve(name), members.withLongDeadlines());
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    /** False if it was refused. */
    private static boolean put(RatisStore store, String key) {
        return put(store, key, LARGE);
    }

    private static boolean put(RatisStore store, String key, Bytes value) {
        try {
            store.commit(Transaction.put(Bytes.utf8(key), value));
            return true;
        } catch (StoreException.NoSpace e) {
            return false;
        }
    }

    @Test
    void aFullStoreRefusesWritesUntilDeletesMakeSpaceWhoeverLeadsThen() {
        try (var group = open("full", new HistoryRetention.Everything())) {
            fillAndEmpty(group);
        }
    }

    private static void fillAndEmpty(EtcdGroup group) {
        String leader = group.leader();
        var etcdctl = Etcdctl.of(group, group.urls());
        etcdctl.lines("put", "/small", "1");
        int puts = 0;
        while (put(group.store(leader), "/fill/" + puts)) {
            puts++;
            assertTrue(puts < MANY, "no quota refuses anything");
        }
        assertOnlyCommitsOverQuotaPass(group);
        assertInstanceOf(
                LeaseOutcome.Granted.class,
                group.store(group.follower()).leases().grantOverQuota(600));
        etcdctl.assertFails(NO_SPACE, "put", "/small", "2");
        etcdctl.assertFails(NO_SPACE, "lease", "grant", "60");
        assertEquals(List.of("/small", "1"), etcdctl.lines("get", "/small"));

        var alarm = List.of(alarm(group, group.store(leader).alarms().getFirst().member()));
        assertEquals(alarm, etcdctl.lines("alarm", "list"));
        assertEquals(alarm, etcdctl.lines("alarm", "disarm"));
        eventually(() -> alarm.equals(etcdctl.lines("alarm", "list")));

        String successor = group.follower();
        assertInstanceOf(
                LeadershipOutcome.Moved.class, group.store(leader).moveLeadership(successor));
        assertEquals(List.of(Integer.toString(puts)), etcdctl.lines("del", "--prefix", "/fill/"));
        eventually(() -> etcdctl.lines("alarm", "list").isEmpty());
        assertEquals(List.of("OK"), etcdctl.lines("put", "/small", "2"));
        for (String id : group.ids()) {
            eventually(() -> group.store(id).space().inUseBytes() < SpaceQuota.BYTES_MIN / 8);
        }
    }

    /** They share entries of the log with ordinary puts, of which none may slip through. */
    private static void assertOnlyCommitsOverQuotaPass(EtcdGroup group) {
        var renewal = Transaction.put(Bytes.utf8("/lease"), Bytes.utf8("1"));
        List<Future<Boolean>> asExpected = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 30; i++) {
                RatisStore store = group.store(group.ids().get(i % 3));
                asExpected.add(threads.submit(() -> store.commitOverQuota(renewal).succeeded()));
                asExpected.add(threads.submit(() -> !put(store, "/ordinary")));
            }
        }
        asExpected.forEach(result -> assertTrue(result.resultNow()));
    }

    /** Much more than an entry of the log may hold in memory. */
    @Test
    void whatFilledALargerStoreIsDeletedByOneCommand() {
        long quota = 3 * EntryBounds.DEFAULT.partBytes();
        try (var other = open("large", quota, new HistoryRetention.Everything())) {
            RatisStore leader = other.store(other.leader());
            var value = Bytes.wrap(new byte[1 << 20]);
            int puts = 0;
            while (put(leader, "/fill/" + puts, value)) {
                puts++;
                assertTrue(puts < MANY, "no quota refuses anything");
            }
            var etcdctl = Etcdctl.of(other, other.urls());
            Revision before = leader.currentRevision();
            // etcdctl's default of 5 s would make this a test of the machine's speed.
            assertEquals(
                    List.of(Integer.toString(puts)),
                    etcdctl.lines("del", "--prefix", "/fill/", "--command-timeout=30s"));
            assertEquals(before.next(), leader.currentRevision());
            eventually(() -> etcdctl.lines("alarm", "list").isEmpty());
            assertEquals(List.of("OK"), etcdctl.lines("put", "/small", "2"));
        }
    }

    private static String alarm(EtcdGroup group, String member) {
        long id = EtcdIds.ofMember(group.clusterId(), member);
        return "memberID:" + Long.toUnsignedString(id) + " alarm:NOSPACE ";
    }

    @Test
    void historyAloneStopsWritesForMomentsOnly() {
        try (var other = open("history", new HistoryRetention.Everything())) {
            RatisStore follower = other.store(other.follower());
            for (int i = 0; i < MANY / 8; i++) {
                eventually(() -> put(follower, "/same"));
            }
            assertTrue(follower.status().compactionFloor().isAfter(Revision.ZERO));
            eventually(() -> follower.alarms().isEmpty());
        }
    }

    @Test
    void historyIsGivenUpByNumberOfRevisions() {
        try (var other = open("revisions", new HistoryRetention.Revisions(20))) {
            RatisStore follower = other.store(other.follower());
            for (int i = 0; i < 100; i++) {
                follower.commit(Transaction.delete(KeyRange.single(Bytes.utf8("/a"))));
                follower.commit(Transaction.put(Bytes.utf8("/a"), Bytes.EMPTY));
            }
            long present = follower.currentRevision().value();
            // Up to a tenth more may stay.
            eventually(() -> follower.status().compactionFloor().value() > present - 20 - 2);
            assertTrue(follower.status().compactionFloor().value() <= present - 20);
        }
    }

    @Test
    void historyIsGivenUpByAgeAndNotBefore() {
        Duration age = Duration.ofSeconds(1);
        var upkeep = new StoreUpkeep(SpaceQuota.DEFAULT, new HistoryRetention.Age(age.toMillis()));
        try (var alone = new TestGroup(folder.resolve("age"), StoreLimits.DEFAULT, upkeep, 1)) {
            RatisStore store = alone.store(alone.openAll().awaitLeader());
            assertTrue(put(store, "/a"));
            long begunNanos = System.nanoTime();
            assertTrue(put(store, "/a"));
            Revision present = store.currentRevision();
            eventually(() -> store.status().compactionFloor().equals(present));
            Duration kept = Duration.ofNanos(System.nanoTime() - begunNanos);
            assertTrue(kept.compareTo(age) >= 0, kept::toString);
        }
    }
}
