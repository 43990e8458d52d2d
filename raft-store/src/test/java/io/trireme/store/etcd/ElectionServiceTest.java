package io.trireme.store.etcd;

import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.UNKNOWN;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;

import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.etcd.wire.CampaignRequest;
import io.trireme.store.etcd.wire.CampaignResponse;
import io.trireme.store.etcd.wire.ElectionGrpc;
import io.trireme.store.etcd.wire.LeaderKey;
import io.trireme.store.etcd.wire.LeaderRequest;
import io.trireme.store.etcd.wire.LeaderResponse;
import io.trireme.store.etcd.wire.ProclaimRequest;
import io.trireme.store.etcd.wire.ResignRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

@Timeout(60)
class ElectionServiceTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("e");

    private final InMemoryDoor door = new InMemoryDoor();
    private final ElectionGrpc.ElectionBlockingStub elections =
            ElectionGrpc.newBlockingStub(door.channel());
    private final MutexQueue line = new MutexQueue(door.store(), "e");

    @BeforeEach
    void grantLeases() {
        for (long id : List.of(7L, 8L)) {
            door.store().leases().grant(new LeaseId(id), 600);
        }
    }

    @AfterEach
    void close() {
        door.close();
    }

    private Future<CampaignResponse> campaign(long lease, String value) {
        return ElectionGrpc.newFutureStub(door.channel())
                .campaign(
                        CampaignRequest.newBuilder()
                                .setName(NAME)
                                .setLease(lease)
                                .setValue(ByteString.copyFromUtf8(value))
                                .build());
    }

    private static LeaderKey won(Future<CampaignResponse> campaign) throws Exception {
        return campaign.get(20, TimeUnit.SECONDS).getLeader();
    }

    private void proclaim(LeaderKey leader, String value) {
        elections.proclaim(
                ProclaimRequest.newBuilder()
                        .setLeader(leader)
                        .setValue(ByteString.copyFromUtf8(value))
                        .build());
    }

    private void resign(LeaderKey leader) {
        elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
    }

    private LeaderResponse leader() {
        return elections.leader(LeaderRequest.newBuilder().setName(NAME).build());
    }

    @Test
    void whoCampaignsNextLeadsWhenTheLeaderResigns() throws Exception {
        LeaderKey first = won(campaign(8, "one"));
        assertEquals(
                LeaderKey.newBuilder()
                        .setName(NAME)
                        .setKey(ByteString.copyFromUtf8("e/8"))
                        .setRev(2)
                        .setLease(8)
                        .build(),
                first);
        Future<CampaignResponse> second = campaign(7, "two");
        line.awaitKeys("e/7", "e/8");
        assertFalse(second.isDone());
        assertEquals("one", leader().getKv().getValue().toStringUtf8());
        resign(first);
        assertEquals(3, won(second).getRev());
        assertEquals("two", leader().getKv().getValue().toStringUtf8());
    }

    @Test
    void whoLeadsNoLongerProclaimsNothing() throws Exception {
        LeaderKey leader = won(campaign(7, "one"));
        proclaim(leader, "two");
        assertEquals("two", leader().getKv().getValue().toStringUtf8());
        assertEquals(7, leader().getKv().getLease());
        resign(leader);
        assertRefused(UNKNOWN, "election: not leader", () -> proclaim(leader, "three"));
        assertRefused(UNKNOWN, "election: no leader", this::leader);
        won(campaign(7, "four"));
        resign(leader);
        assertEquals("four", leader().getKv().getValue().toStringUtf8());
    }

    @Test
    void aLeaderWhoCampaignsAgainSaysSomethingElse() throws Exception {
        LeaderKey leader = won(campaign(7, "one"));
        assertEquals(leader, won(campaign(7, "two")));
        assertEquals("two", leader().getKv().getValue().toStringUtf8());
    }

    @Test
    void whoseLeaseEndsWhileTheyCampaignDoesNotLead() throws Exception {
        won(campaign(7, "one"));
        Future<CampaignResponse> second = campaign(8, "two");
        line.awaitKeys("e/7", "e/8");
        door.store().expire(new LeaseId(8));
        assertRefused(UNKNOWN, "election: session is expired", second);
    }

    @Test
    void anObserverHearsEachLeaderAndAllThatTheyProclaim() throws Exception {
        var observer = new LeaderObserver(door.channel(), "e");
        LeaderKey first = won(campaign(7, "one"));
        assertEquals("e/7=one", observer.next());
        proclaim(first, "two");
        proclaim(first, "three");
        Future<CampaignResponse> second = campaign(8, "four");
        line.awaitKeys("e/7", "e/8");
        resign(first);
        resign(won(second));
        won(campaign(7, "five"));
        for (String leader : List.of("e/7=two", "e/7=three", "e/8=four", "e/7=five")) {
            assertEquals(leader, observer.next());
        }
    }

    @Test
    void anObserverWhoFallsBehindWhatIsCompactedGoesOnFromThePresent() throws Exception {
        var observer = new LeaderObserver(door.channel(), "e");
        LeaderKey leader = won(campaign(7, "one"));
        assertEquals("e/7=one", observer.next());
        proclaim(leader, "two");
        proclaim(leader, "three");
        door.store().compact(new Revision(4));
        assertEquals("e/7=three", observer.next());
    }

    @Test
    void anObserverIsToldWhenTheMemberStops() throws Exception {
        var observer = new LeaderObserver(door.channel(), "e");
        won(campaign(7, "one"));
        assertEquals("e/7=one", observer.next());
        door.stop();
        assertEquals("etcdserver: server stopped", observer.awaitEnd().getDescription());
    }

    @Test
    void wrongCallsAreRefused() {
        String noLeader = "\"leader\" field must be provided";
        assertRefused(
                UNKNOWN, noLeader, () -> elections.proclaim(ProclaimRequest.getDefaultInstance()));
        assertRefused(
                UNKNOWN, noLeader, () -> elections.resign(ResignRequest.getDefaultInstance()));
        String noKey = "etcdserver: key is not provided";
        assertRefused(INVALID_ARGUMENT, noKey, () -> resign(LeaderKey.getDefaultInstance()));
        assertRefused(
                INVALID_ARGUMENT,
                noKey,
                () -> elections.campaign(CampaignRequest.getDefaultInstance()));
        assertRefused(
                INVALID_ARGUMENT,
                noKey,
                () -> elections.observe(LeaderRequest.getDefaultInstance()).next());
    }
}
