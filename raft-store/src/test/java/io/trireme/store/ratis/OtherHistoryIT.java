package io.trireme.store.ratis;

import static io.trireme.store.ratis.MembershipAssertions.assertChanged;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.pem.Pem;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.health.Symptom;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreRepair;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.config.StoreUpkeep;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.membership.MemberAddresses;
import io.trireme.store.ratis.membership.RemoteGroup;
import io.trireme.store.ratis.membership.RepairSteps;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Members that meet a reverted majority, a recovered cluster, or their own original. */
@Timeout(180)
class OtherHistoryIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Revision FIRST = new Revision(1_000_000_000);
    private static final String FORKED = "run `trireme recover` here";
    private static final String REPLACED = "was replaced by a recovery or restore";

    @TempDir private Path folder;
    private TestGroup group;
    private List<String> majority;
    private String third;

    @BeforeEach
    void start() {
        var upkeep =
                new StoreUpkeep(
                        StoreUpkeep.DEFAULT.quota(),
                        StoreUpkeep.DEFAULT.retention(),
                        StoreUpkeep.DEFAULT.versionDelay(),
                        Optional.of(new StoreRepair(Duration.ZERO)));
        group = new TestGroup(folder, StoreLimits.DEFAULT, upkeep, 3).openAll();
        until(() ->
                group.ids().stream()
                        .allMatch(id ->
                                DataFolder.existing(group.dataFolder(id)).record().isEnrolled()));
        third = group.follower();
        majority = group.ids().stream().filter(id -> !id.equals(third)).toList();
        put("common", 1);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void crashedMemberKeepsItsWritesFromARevertedMajority() throws IOException {
        revertMajority(5);
        // A crash loses the rows that were not flushed.
        DataFolder.deleteTree(group.dataFolder(third).resolve("state"));
        Files.move(copyOf(third).resolve("state"), group.dataFolder(third).resolve("state"));

        assertDoesNotStart(group.config(third), FORKED);

        until(() -> Symptom.DIFFERS.equals(leader().health().unhealthy().get(third)));
        assertInstanceOf(LeadershipOutcome.NotTaken.class, leader().moveLeadership(third));
        assertEquals(List.of("common", "other"), keys(leader()));
        assertThirdStaysStoppedWithItsData();
    }

    /** Unless a vote splits, both histories go on in one term, so terms and indexes coincide. */
    @Test
    void runningMemberTakesNoEntriesOfARevertedMajority() throws IOException {
        revertMajority(60);
        assertThirdStopsWhenItsPartitionHeals();
    }

    @Test
    @Tag("chaos")
    void runningMemberTakesNoSnapshotOfARevertedMajority() throws IOException {
        revertMajority(60);
        group.open().forEach(store -> store.erase(store.currentRevision()));
        assertThirdStopsWhenItsPartitionHeals();
    }

    @Test
    @Tag("chaos")
    void damagedMemberDoesNotRepairItselfFromARevertedMajority() throws IOException {
        revertMajority(60);
        Path log =
                DataFolder.existing(group.dataFolder(third)).log(group.config(third).clusterId());
        Files.writeString(log.resolve("current/raft-meta"), "damaged");

        assertDoesNotStart(group.config(third), FORKED);
        assertThirdStaysStoppedWithItsData();
    }

    /** The terms alone show the conflict, without a comparison of histories. */
    @Test
    void leaderWithAnotherEntryAtAnAppliedIndexStopsTheMember() throws IOException {
        StoreConfig config = group.config(third);
        var heartbeat =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(
                                RaftRpcRequestProto.newBuilder()
                                        .setRequestorId(
                                                RaftPeerId.valueOf(majority.getFirst())
                                                        .toByteString())
                                        .setReplyId(RaftPeerId.valueOf(third).toByteString())
                                        .setRaftGroupId(
                                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                                        PeerProtocol.groupId(config))))
                        .setLeaderTerm(99)
                        .setPreviousLog(TermIndex.valueOf(99, 2).toProto())
                        .build();

        try (var client = new PeerClient(PeerTls.read(config), 1 << 20)) {
            assertThrows(
                    IOException.class,
                    () ->
                            client.call(
                                    group.address(third), Calls.APPEND_ENTRIES, heartbeat, LIMIT));
        }

        assertStops(group.store(third), FORKED);
    }

    @Test
    void oldMembersStopForARecoveryAtAMembersAddressButNotForADrill() throws IOException {
        String returning = majority.getFirst();
        String running = majority.getLast();
        group.close(third);
        try (var drill = recoverThird("drill", freeAddress())) {
            assertEquals(List.of(group.config(third).clusterId()), drill.history().ancestors());
            group.close(returning);
            group.open(returning);
            put("production", 1);
        }
        StoreConfig inPlace = alone("in-place", group.config(third).peers().get(third));
        RestoredMember.make(
                inPlace, folder.resolve("drill.backup"), FIRST, Optional.of(Optional::of));
        try (var _ = open(inPlace)) {
            group.close(returning);
            group.open(returning);
            put("production", 1);
        }
        group.close(returning);
        // A power cut can take both, and the log alone is enough to vote.
        DataFolder crashed = DataFolder.existing(group.dataFolder(returning));
        DataFolder.deleteTree(crashed.state());
        Files.delete(crashed.appliedMark());
        try (var recovered = recoverThird("recovered", group.config(third).peers().get(third))) {
            assertDoesNotStart(group.config(returning), REPLACED);
            assertStops(group.store(running), REPLACED);
            assertEquals(List.of("common"), keys(recovered));
        }

        group.close();
        majority.forEach(id -> assertDoesNotStart(group.config(id), REPLACED));
    }

    @Test
    void recoveryOnAServerThatAnOperatorHasRemovedStopsNobody() throws Exception {
        stopThirdOnceItIsRecorded();
        assertChanged(() -> leader().members().remove(third));
        put("production", 1);

        StoreConfig inPlace = restoreThirdInPlace();
        recordRecovery(inPlace, group.config(third).clusterId());

        try (var _ = open(inPlace)) {
            assertMajorityRestarts();
        }
    }

    @Test
    void serverThatItsRepairHasRemovedStopsTheOthersByARecoveryButNotByARestore() throws Exception {
        stopThirdOnceItIsRecorded();
        StoreConfig config = group.config(third);
        StoreConfig inPlace = restoreThirdInPlace();
        try (var remote = new RemoteGroup(config, List.of())) {
            var steps = new RepairSteps(config, DataFolder.existing(config.dataFolder()), remote);
            until(() -> steps.leave(Instant.EPOCH).isEmpty());
        }
        put("production", 1);

        recordRecovery(inPlace, "restored-from-production");
        try (var _ = open(inPlace)) {
            assertMajorityRestarts();
        }

        group.close(majority.getFirst());
        recordRecovery(inPlace, group.config(third).clusterId());
        try (var _ = open(inPlace)) {
            assertDoesNotStart(group.config(majority.getFirst()), REPLACED);
            assertStops(group.store(majority.getLast()), REPLACED);
        }
    }

    private static void recordRecovery(StoreConfig config, String replaced) throws IOException {
        DataFolder.existing(config.dataFolder())
                .update(record -> record.replacing(List.of(replaced)));
    }

    private void stopThirdOnceItIsRecorded() {
        for (String id : majority) {
            until(() -> Files.exists(group.dataFolder(id).resolve("recent-members")));
        }
        group.close(third);
    }

    private StoreConfig restoreThirdInPlace() throws IOException {
        return restoreThird("successor", group.config(third).peers().get(third));
    }

    private void assertMajorityRestarts() {
        for (String id : majority) {
            group.close(id);
            group.open(id);
            assertEquals(List.of("common", "production"), keys(leader()));
        }
    }

    @Test
    void cloneNeitherStartsNorTakesItsOriginalsAddress() throws Exception {
        group.close(third);
        copy(third);
        RatisStore original = group.open(third);
        StoreConfig config = group.config(third);
        InetSocketAddress address = freeAddress();
        var clone =
                new StoreConfig(
                        config.clusterId(),
                        third,
                        Map.of(third, address),
                        copyOf(third),
                        config.tls());

        try (var addresses = new MemberAddresses(clone, original.members().all())) {
            var outcome =
                    addresses.update(
                            "127.0.0.1:" + address.getPort(), Optional.empty(), false, LIMIT);
            assertTrue(
                    assertInstanceOf(MembershipOutcome.Refused.class, outcome)
                            .sentence()
                            .contains("is a clone"));
        }
        assertDoesNotStart(clone, "is a clone of member " + third);

        assertEquals(List.of("common"), keys(original));
        group.close(third);
        assertDoesNotStart(clone, "is a clone of member " + third);
    }

    /** Leaves the third member stopped, with 30 writes that the running majority has lost. */
    private void revertMajority(int otherWrites) throws IOException {
        group.close();
        for (String id : group.ids()) {
            copy(id);
        }
        group.openAll();
        put("acknowledged", 30);
        group.close(third);
        group.close();
        for (String id : majority) {
            DataFolder.deleteTree(group.dataFolder(id));
            Files.move(copyOf(id), group.dataFolder(id));
            group.open(id);
        }
        put("other", otherWrites);
    }

    /** A certificate of another CA cuts the member off until it is replaced. */
    private void assertThirdStopsWhenItsPartitionHeals() throws IOException {
        StoreConfig config = group.config(third);
        StoreTls foreign = new TestAuthority(folder.resolve("foreign"), "foreign").issue(third);
        try (var store =
                open(
                        new StoreConfig(
                                config.clusterId(),
                                third,
                                config.peers(),
                                config.dataFolder(),
                                foreign))) {
            StoreTls own = config.tls();
            store.reloadTls(
                    Pem.read(own.certificate(), Pem::certificates),
                    Pem.read(own.key(), Pem::privateKey),
                    Pem.read(own.authority(), Pem::certificates));
            assertStops(store, FORKED);
        }
        put("last", 1);
        group.open().forEach(store -> assertFalse(store.fault().isDone()));
        assertThirdStaysStoppedWithItsData();
    }

    private void assertThirdStaysStoppedWithItsData() throws IOException {
        group.close();
        assertDoesNotStart(group.config(third), FORKED);
        try (var recovered = recoverThird("recovered", freeAddress())) {
            assertEquals(List.of("acknowledged", "common"), keys(recovered));
        }
    }

    private RatisStore recoverThird(String clusterId, InetSocketAddress address)
            throws IOException {
        return open(restoreThird(clusterId, address));
    }

    private StoreConfig restoreThird(String clusterId, InetSocketAddress address)
            throws IOException {
        Path backup = folder.resolve(clusterId + ".backup");
        try (var survivor = SurvivingMember.open(group.dataFolder(third))) {
            survivor.backup(folder.resolve("scratch"), backup, Instant.EPOCH);
        }
        RestoredMember.make(alone(clusterId, address), backup, FIRST);
        return alone(clusterId, address);
    }

    private StoreConfig alone(String clusterId, InetSocketAddress address) {
        return new StoreConfig(
                clusterId,
                third,
                Map.of(third, address),
                folder.resolve(clusterId),
                group.config(third).tls());
    }

    private static void assertStops(RatisStore store, String reason) {
        until(() -> store.fault().isDone());
        var fault = assertInstanceOf(DataFolderException.class, store.fault().join());
        assertTrue(fault.getMessage().contains(reason), fault::getMessage);
        assertThrows(StoreException.Unavailable.class, () -> keys(store));
    }

    private static void assertDoesNotStart(StoreConfig config, String reason) {
        String message =
                assertThrows(DataFolderException.class, () -> open(config).close()).getMessage();
        assertTrue(message.contains(reason) && message.contains("trireme leave --force"), message);
    }

    private Path copyOf(String id) {
        return folder.resolve("copy-" + id);
    }

    private void copy(String id) throws IOException {
        Path data = group.dataFolder(id);
        try (var files = Files.walk(data)) {
            for (Path file :
                    files.filter(one -> !one.startsWith(data.resolve("native"))).toList()) {
                Files.copy(file, copyOf(id).resolve(data.relativize(file)));
            }
        }
    }

    /** Returns when all open members have applied the writes. */
    private void put(String key, int times) {
        Store leader = leader();
        for (int i = 0; i < times; i++) {
            leader.commit(Transaction.put(Bytes.utf8(key), Bytes.utf8("v")));
        }
        group.open().forEach(Store::currentRevision);
    }

    private static List<String> keys(Store store) {
        var found = (RangeOutcome.Found) store.range(RangeRequest.of(KeyRange.prefix(Bytes.EMPTY)));
        return found.entries().stream().map(entry -> entry.key().toUtf8()).toList();
    }

    private RatisStore leader() {
        return group.store(group.awaitLeader());
    }

    private static RatisStore open(StoreConfig config) {
        return RatisStore.open(config, new MetricRegistry());
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(
                InetAddress.ofLiteral("127.0.0.1"), TestGroup.freePorts(1).getFirst());
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(20)).until(condition);
    }
}
