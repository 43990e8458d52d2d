package io.trireme.store.etcd;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.trireme.store.Alarm;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.auth.Caller;
import io.trireme.store.backup.BackupReader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

/** jetcd, etcd's Java client, with three members over TLS. */
@Timeout(180)
class JetcdIT {
    private static final long WAIT_SECONDS = 30;
    private static final GetOption PREFIX = GetOption.builder().isPrefix(true).build();

    @TempDir static Path folder;
    private static EtcdGroup group;
    private static Client client;

    @BeforeAll
    static void open() throws IOException {
        group = new EtcdGroup(folder);
        client = group.jetcd().build();
    }

    @AfterAll
    static void close() {
        client.close();
        group.close();
    }

    private static <T> T get(CompletableFuture<T> call) throws Exception {
        return call.get(WAIT_SECONDS, SECONDS);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static long put(String key, String value) throws Exception {
        return get(client.getKVClient().put(bytes(key), bytes(value))).getHeader().getRevision();
    }

    private static long lease() throws Exception {
        return get(client.getLeaseClient().grant(60)).getID();
    }

    private static List<String> values(String key, GetOption option) throws Exception {
        return get(client.getKVClient().get(bytes(key), option)).getKvs().stream()
                .map(KeyValue::getValue)
                .map(value -> value.toString(UTF_8))
                .toList();
    }

    @Test
    void keysArePutReadAndDeleted() throws Exception {
        var kv = client.getKVClient();
        put("/kv/a", "1");
        put("/kv/b", "2");
        var showing = PutOption.builder().withPrevKV().build();
        var previous = get(kv.put(bytes("/kv/a"), bytes("3"), showing));
        assertEquals("1", previous.getPrevKv().getValue().toString(UTF_8));
        var descending =
                GetOption.builder()
                        .isPrefix(true)
                        .withSortField(GetOption.SortTarget.VALUE)
                        .withSortOrder(GetOption.SortOrder.DESCEND)
                        .build();
        assertEquals(List.of("3", "2"), values("/kv/", descending));
        var all = DeleteOption.builder().isPrefix(true).build();
        assertEquals(2, get(kv.delete(bytes("/kv/"), all)).getDeleted());
        assertEquals(List.of(), values("/kv/", PREFIX));
    }

    @Test
    void aTransactionGoesOneWayOrTheOther() throws Exception {
        assertTrue(createOnce().isSucceeded());
        TxnResponse lost = createOnce();
        assertFalse(lost.isSucceeded());
        assertEquals(
                "won", lost.getGetResponses().getFirst().getKvs().getFirst().getValue().toString());
    }

    private static TxnResponse createOnce() throws Exception {
        ByteSequence key = bytes("/txn/a");
        return get(
                client.getKVClient()
                        .txn()
                        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
                        .Then(Op.put(key, bytes("won"), PutOption.DEFAULT))
                        .Else(Op.get(key, GetOption.DEFAULT))
                        .commit());
    }

    @Test
    void aWatchBringsThePastAndThePresent() throws Exception {
        long revision = put("/watch/a", "1");
        var responses = new LinkedBlockingQueue<WatchResponse>();
        var option = WatchOption.builder().withRevision(revision).withPrevKV(true).build();
        try (Watch.Watcher _ =
                client.getWatchClient().watch(bytes("/watch/a"), option, responses::add)) {
            assertEquals("1", nextEvent(responses).getKeyValue().getValue().toString(UTF_8));
            get(client.getKVClient().delete(bytes("/watch/a")));
            WatchEvent deleted = nextEvent(responses);
            assertEquals(WatchEvent.EventType.DELETE, deleted.getEventType());
            assertEquals("1", deleted.getPrevKV().getValue().toString(UTF_8));
        }
    }

    private static WatchEvent nextEvent(LinkedBlockingQueue<WatchResponse> responses)
            throws InterruptedException {
        WatchResponse response = responses.poll(WAIT_SECONDS, SECONDS);
        assertNotNull(response, "an event in time");
        return response.getEvents().getFirst();
    }

    @Test
    void whatIsCompactedCannotBeWatched() throws Exception {
        long first = put("/compact/a", "1");
        put("/compact/a", "2");
        long third = put("/compact/a", "3");
        get(client.getKVClient().compact(third));
        group.awaitCompacted(third);
        var failure = new CompletableFuture<Throwable>();
        var option = WatchOption.builder().withRevision(first).build();
        try (Watch.Watcher _ =
                client.getWatchClient()
                        .watch(bytes("/compact/a"), option, _ -> {}, failure::complete)) {
            var compacted = assertInstanceOf(CompactedException.class, get(failure));
            assertEquals(third, compacted.getCompactedRevision());
        }
        var past = GetOption.builder().withRevision(first).build();
        var refused = assertThrows(ExecutionException.class, () -> values("/compact/a", past));
        assertEndsWith("etcdserver: mvcc: required revision has been compacted", refused);
    }

    /** Some of its calls put the code before. */
    private static void assertEndsWith(String words, Exception failure) {
        assertTrue(failure.getMessage().endsWith(words), failure::getMessage);
    }

    @Test
    void aLeaseIsKeptAliveAndRevoked() throws Exception {
        var leases = client.getLeaseClient();
        long id = lease();
        var leased = PutOption.builder().withLeaseId(id).build();
        get(client.getKVClient().put(bytes("/lease/a"), bytes("1"), leased));
        var kept = new CompletableFuture<LeaseKeepAliveResponse>();
        try (CloseableClient _ = leases.keepAlive(id, firstOf(kept))) {
            assertEquals(60, get(kept).getTTL());
        }
        var withKeys = LeaseOption.builder().withAttachedKeys().build();
        assertEquals(List.of(bytes("/lease/a")), get(leases.timeToLive(id, withKeys)).getKeys());
        get(leases.revoke(id));
        assertEquals(List.of(), values("/lease/a", GetOption.DEFAULT));
    }

    private static StreamObserver<LeaseKeepAliveResponse> firstOf(
            CompletableFuture<LeaseKeepAliveResponse> first) {
        return new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse response) {
                first.complete(response);
            }

            @Override
            public void onError(Throwable cause) {
                first.completeExceptionally(cause);
            }

            @Override
            public void onCompleted() {
                first.completeExceptionally(new IllegalStateException("the stream ended"));
            }
        };
    }

    @Test
    void aFollowerAloneServesKeysAndTransactions() throws Exception {
        String follower = group.follower();
        ByteSequence key = bytes("/follower/kv");
        try (Client only = clientOf(follower)) {
            var kv = only.getKVClient();
            var stored = answerOf(follower, kv.put(key, bytes("1")));
            var unchanged = CmpTarget.modRevision(stored.getHeader().getRevision());
            var swap =
                    kv.txn()
                            .If(new Cmp(key, Cmp.Op.EQUAL, unchanged))
                            .Then(Op.put(key, bytes("2"), PutOption.DEFAULT));
            assertTrue(answerOf(follower, swap.commit()).isSucceeded());
            assertEquals(List.of("2"), values("/follower/kv", GetOption.DEFAULT));
            group.store(group.leader())
                    .commit(Transaction.put(Bytes.utf8("/follower/kv"), Bytes.utf8("3")));
            assertEquals(
                    bytes("3"), answerOf(follower, kv.get(key)).getKvs().getFirst().getValue());
        }
    }

    @Test
    void aFollowerAloneServesALeaseAndAWatchOfItsKey() throws Exception {
        String follower = group.follower();
        ByteSequence key = bytes("/follower/leased");
        var responses = new LinkedBlockingQueue<WatchResponse>();
        try (Client only = clientOf(follower)) {
            var leases = only.getLeaseClient();
            long id = answerOf(follower, leases.grant(60)).getID();
            var leased = PutOption.builder().withLeaseId(id).build();
            var stored = answerOf(follower, only.getKVClient().put(key, bytes("1"), leased));
            var from = WatchOption.builder().withRevision(stored.getHeader().getRevision()).build();
            try (Watch.Watcher _ = only.getWatchClient().watch(key, from, responses::add)) {
                assertEquals(id, nextEvent(responses).getKeyValue().getLease());
                assertEquals(60, answerOf(follower, leases.keepAliveOnce(id)).getTTL());
                var withKeys = LeaseOption.builder().withAttachedKeys().build();
                assertEquals(
                        List.of(key),
                        answerOf(follower, leases.timeToLive(id, withKeys)).getKeys());
                answerOf(follower, leases.revoke(id));
                assertEquals(WatchEvent.EventType.DELETE, nextEvent(responses).getEventType());
            }
        }
    }

    private static Client clientOf(String member) throws IOException {
        return group.jetcd().endpoints(group.url(member)).build();
    }

    /** Which that member must have given. */
    private static <T extends Response> T answerOf(String member, CompletableFuture<T> call)
            throws Exception {
        T answer = get(call);
        assertEquals(EtcdIds.ofMember(group.clusterId(), member), answer.getHeader().getMemberId());
        return answer;
    }

    @Test
    void membersAndTheirStatusAreListed() throws Exception {
        var members = get(client.getClusterClient().listMember()).getMembers();
        assertEquals(group.ids(), members.stream().map(Member::getName).toList());
        for (String url : group.urls()) {
            var status = get(client.getMaintenanceClient().statusMember(url));
            assertTrue(
                    members.stream().anyMatch(member -> member.getId() == status.getLeader()), url);
        }
    }

    @Test
    void aLockGoesToTheNextWhenItsHoldersLeaseEnds() throws Exception {
        var locks = client.getLockClient();
        long first = lease();
        long second = lease();
        assertEquals(
                "/lock/" + Long.toHexString(first),
                get(locks.lock(bytes("/lock"), first)).getKey().toString(UTF_8));
        var next = locks.lock(bytes("/lock"), second);
        var line = new MutexQueue(group.store(group.leader()), "/lock");
        line.awaitLength(2);
        try (Client gone = group.jetcd().build()) {
            var _ = gone.getLockClient().lock(bytes("/lock"), 0);
            line.awaitLength(3);
        }
        line.awaitLength(2);
        assertFalse(next.isDone());
        get(client.getLeaseClient().revoke(first));
        get(locks.unlock(get(next).getKey()));
        assertEquals(List.of(), line.keys());
    }

    @Test
    void leadersOfAnElectionAreObserved() throws Exception {
        var elections = client.getElectionClient();
        var said = new LinkedBlockingQueue<String>();
        elections.observe(bytes("/election"), new Observer(said));
        var first = get(elections.campaign(bytes("/election"), lease(), bytes("one"))).getLeader();
        assertEquals("one", said.poll(WAIT_SECONDS, SECONDS));
        var next = elections.campaign(bytes("/election"), lease(), bytes("three"));
        get(elections.proclaim(first, bytes("two")));
        assertEquals("two", said.poll(WAIT_SECONDS, SECONDS));
        assertEquals(bytes("two"), get(elections.leader(bytes("/election"))).getKv().getValue());
        get(elections.resign(first));
        assertEquals("three", said.poll(WAIT_SECONDS, SECONDS));
        get(elections.resign(get(next).getLeader()));
        var refused =
                assertThrows(
                        ExecutionException.class, () -> get(elections.proclaim(first, bytes("x"))));
        assertInstanceOf(NotLeaderException.class, refused.getCause());
    }

    /** Keeps what leaders say, or why there is nothing more to hear. */
    private record Observer(LinkedBlockingQueue<String> said) implements Election.Listener {
        @Override
        public void onNext(LeaderResponse response) {
            said.add(response.getKv().getValue().toString(UTF_8));
        }

        @Override
        public void onError(Throwable cause) {
            said.add(cause.toString());
        }

        @Override
        public void onCompleted() {
            said.add("the stream ended");
        }
    }

    @Test
    void aSnapshotIsABackup() throws Exception {
        long revision = put("/snapshot/a", "1");
        Path file = folder.resolve("snapshot");
        long bytes;
        try (var out = Files.newOutputStream(file)) {
            bytes = get(client.getMaintenanceClient().snapshot(out));
        }
        assertEquals(Files.size(file), bytes);
        assertTrue(BackupReader.verify(file).revision().value() >= revision);
    }

    @Test
    void leadershipMovesToTheNamedMember() throws Exception {
        String successor = group.follower();
        try (Client onLeader = clientOf(group.leader())) {
            get(onLeader.getMaintenanceClient().moveLeader(member(successor).getId()));
        }
        assertEquals(successor, group.leader());
    }

    @Test
    void aMemberIsAddedAsALearnerPromotedAndRemoved() throws Exception {
        var cluster = client.getClusterClient();
        String name = group.members().newcomer();
        try (var _ = group.members().openWaiting(name)) {
            var url = URI.create("https://" + group.members().address(name));
            long id = get(cluster.addMember(List.of(url), true)).getMember().getId();
            assertTrue(member(name).isLearner());
            await().atMost(Duration.ofSeconds(WAIT_SECONDS))
                    .ignoreExceptionsInstanceOf(ExecutionException.class)
                    .until(() -> !get(cluster.promoteMember(id)).getMembers().isEmpty());
            assertFalse(member(name).isLearner());
            assertEquals(3, get(cluster.removeMember(id)).getMembers().size());
        } finally {
            group.members().forget(name);
        }
    }

    private static Member member(String name) throws Exception {
        return get(client.getClusterClient().listMember()).getMembers().stream()
                .filter(member -> member.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anAlarmIsListedAndEnded() throws Exception {
        var maintenance = client.getMaintenanceClient();
        String leader = group.leader();
        var writes = group.store(leader).auth().as(new Caller.Operator());
        assertTrue(writes.raise(new Alarm(leader, Alarm.Kind.HELD)));
        var alarm = get(maintenance.listAlarms()).getAlarms().getFirst();
        assertEquals(AlarmType.NOSPACE, alarm.getAlarmType());
        assertEquals(member(leader).getId(), alarm.getMemberId());
        var refused = assertThrows(ExecutionException.class, () -> put("/alarm/a", "1"));
        assertEndsWith("etcdserver: mvcc: database space exceeded", refused);
        get(maintenance.alarmDisarm(alarm));
        assertEquals(List.of(), get(maintenance.listAlarms()).getAlarms());
        put("/alarm/a", "1");
    }
}
