package io.trireme.store.ratis;

import static io.trireme.store.ratis.MembershipAssertions.assertChanged;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreRepair;
import io.trireme.store.ratis.config.StoreUpkeep;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.RepairRecord.Stage;
import io.trireme.store.ratis.membership.RemoteGroup;
import io.trireme.store.ratis.membership.RepairSteps;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Members with damaged, lost or outdated data, beside members that are healthy or not. */
@Timeout(240)
class SelfRepairIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir private Path folder;
    private TestGroup group;
    private String victim;
    private Path data;

    private static StoreUpkeep upkeep(Duration interval, Duration quorumWait) {
        return new StoreUpkeep(
                StoreUpkeep.DEFAULT.quota(),
                StoreUpkeep.DEFAULT.retention(),
                StoreUpkeep.DEFAULT.versionDelay(),
                Optional.of(new StoreRepair(interval, quorumWait)));
    }

    private void start(int size, StoreLimits limits) {
        group = new TestGroup(folder, limits, upkeep(HOUR, LIMIT), size).openAll();
        until(() -> group.ids().stream().allMatch(id -> directory(id).record().isEnrolled()));
        victim = group.follower();
        data = group.dataFolder(victim);
        put(group.store(victim), 0, 20);
    }

    private void start() {
        start(3, StoreLimits.DEFAULT);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void damagedMemberIsRepairedOncePerInterval() throws IOException {
        start();
        var members = leader().members().all();
        var identity = group.store(victim).enrolled();
        Path file = damage(victim);
        assertRejected(group.config(victim).with(StoreUpkeep.DEFAULT), "it names no term");

        assertRepairs(20);

        assertEquals(members, leader().members().all());
        assertNotEquals(identity, group.store(victim).enrolled());
        assertEquals("damaged", Files.readString(copy().resolve(data.relativize(file))));
        // The quorum now needs the repaired member, also after its restart.
        group.close(victim);
        group.open(victim);
        group.close(others().getFirst());
        put(leader(), 20, 25);

        damage(victim);
        assertRejected(group.config(victim), "within self-repair-interval");
    }

    @Test
    void twoDamagedMembersChangeNothingAndARemovedOneStaysOut() throws IOException {
        start();
        var members = leader().members().all();
        damage(victim);
        String second = group.follower();
        group.close(second);
        String vote = Files.readString(raftFile(second, "raft-meta"));
        Files.writeString(raftFile(second, "raft-meta"), "damaged");

        assertRejected(impatient(victim), "no healthy quorum");
        assertRejected(impatient(second), "no healthy quorum");

        Files.writeString(raftFile(second, "raft-meta"), vote);
        group.open(second);
        assertEquals(members, leader().members().all());
        removeAsOperator();
        assertRejected(group.config(victim), "an operator may have removed it");
        // The same holds after a crash between recording a repair and asking for the removal.
        record(Stage.REMOVING, members, Instant.EPOCH).write(directory(victim));
        assertRejected(group.config(victim), "an operator may have removed it");
        assertEquals(2, leader().members().all().size());
    }

    @Test
    void secondProcessWithAMembersNameDoesNotReplaceIt() {
        start();
        var members = leader().members().all();
        StoreConfig twin = group.config(victim).withDataFolder(folder.resolve("twin"));
        var peers = new TreeMap<>(twin.peers());
        peers.put(
                victim,
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), TestGroup.freePorts(1).getFirst()));
        var elsewhere =
                new StoreConfig(twin.clusterId(), victim, peers, twin.dataFolder(), twin.tls())
                        .with(twin.upkeep());

        assertThrows(MemberStartException.class, () -> open(twin));
        var inUse = assertThrows(DataFolderException.class, () -> open(group.config(victim)));
        var moved = assertThrows(DataFolderException.class, () -> open(elsewhere));

        assertTrue(inUse.getMessage().contains("a server runs on it"), inUse::getMessage);
        assertTrue(moved.getMessage().contains("has another address"), moved::getMessage);
        assertEquals(members, leader().members().all());
        assertEquals(20, count(group.store(victim)));
    }

    @Test
    void rolledBackDirectoryIsRepairedThroughAnInterruption() throws IOException {
        start();
        rollBack();

        MemberStart.prepare(
                group.config(victim), StartPlan.Cluster.MAY_BE_NEW, InstantSource.system());
        assertRejected(group.config(victim).with(StoreUpkeep.DEFAULT), "was interrupted");

        assertRepairs(40);
    }

    @Test
    @Tag("chaos")
    void rolledBackDirectoryDoesNotVoteWithoutAQuorum() throws IOException {
        start();
        rollBack();
        group.close(group.awaitLeader());

        assertRejected(impatient(victim), "was rolled back");
    }

    @Test
    void lastCopyIsKeptFromAClusterThatWasFormedWithoutIt() throws IOException {
        start();
        group.close();
        others().forEach(id -> DataFolder.deleteTree(group.dataFolder(id)));
        others().forEach(group::open);
        put(leader(), 0, 1);

        assertRejected(group.config(victim), "have formed a new cluster");
        // An older release leaves no mark to compare histories by.
        Path mark = Files.move(directory(victim).appliedMark(), folder.resolve("mark"));
        Files.writeString(raftFile(victim, "raft-meta"), "damaged");
        assertRejected(group.config(victim), "have formed a new cluster");
        Files.move(mark, directory(victim).appliedMark());
        var retired = assertThrows(DataFolderException.class, () -> group.open(victim));
        assertTrue(retired.getMessage().contains("may be the last copy"), retired::getMessage);
    }

    @Test
    @Tag("chaos")
    void memberWithALoweredTermDoesNotVoteUntilItIsRepaired() throws IOException {
        start();
        group.close(victim);
        Files.writeString(raftFile(victim, "raft-meta"), "term=0\nvotedFor=\n");
        String second = others().getFirst();
        group.close(second);

        assertRejected(impatient(victim), "is below the log's term");

        group.open(second);
        assertRepairs(20);
    }

    @Test
    @Tag("chaos")
    void alteredAddressOfAPeerIsRepaired() throws IOException {
        start();
        group.close(victim);
        Path members = raftFile(victim, "raft-meta.conf");
        String address = group.address(others().getFirst());
        String text = Files.readString(members, StandardCharsets.ISO_8859_1);
        // The port is now out of range.
        Files.writeString(
                members,
                text.replace(address, address.replaceFirst(":\\d", ":9")),
                StandardCharsets.ISO_8859_1);

        assertRepairs(20);
    }

    @Test
    @Tag("chaos")
    void wipedLeaderIsRepairedFromASnapshotOncePerInterval() {
        start(3, StoreLimits.DEFAULT.withSnapshotBytes(1 << 20));
        victim = group.awaitLeader();
        data = group.dataFolder(victim);
        for (int i = 0; i < 80; i++) {
            leader().commit(Transaction.put(Bytes.utf8("large"), Bytes.wrap(new byte[200_000])));
        }
        wipe();

        assertRepairs(20);

        wipe();
        var rejected = assertThrows(DataFolderException.class, () -> group.open(victim));
        assertTrue(
                rejected.getMessage().contains("within self-repair-interval"),
                rejected::getMessage);
    }

    @Test
    @Tag("chaos")
    void differingStateIsRepairedAndEarlierCopiesStay() throws IOException {
        start();
        damage(victim);
        assertRepairs(20);
        Path first = copy();
        group.close(victim);
        directory(victim).mark(Mark.DIFFERS, "its state differs");

        try (var store = open(group.config(victim).with(upkeep(Duration.ZERO, LIMIT)))) {
            awaitStage(victim, Stage.DONE);
            assertEquals(20, count(store));
        }

        assertTrue(Files.exists(first.resolve("state/CURRENT")));
        assertTrue(DataFolder.existing(copy()).record().find(Mark.DIFFERS).isPresent());
    }

    @Test
    @Tag("chaos")
    void twoOfFiveAreRepairedAtOnce() throws Exception {
        start(5, StoreLimits.DEFAULT);
        var members = leader().members().all();
        damage(victim);
        String second = group.follower();
        damage(second);

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var opening = threads.submit(() -> open(group.config(second)));
            group.open(victim);
            try (var store = opening.get()) {
                awaitStage(victim, Stage.DONE);
                awaitStage(second, Stage.DONE);
                assertEquals(20, count(store));
                assertEquals(members, leader().members().all());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = "DONE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("chaos")
    void repairResumesAfterAnyStage(Stage stage) throws IOException {
        start();
        Path file = damage(victim);
        interruptAt(stage);

        assertRepairs(20);

        assertEquals("damaged", Files.readString(copy().resolve(data.relativize(file))));
        assertTrue(Files.exists(copy().resolve("state/CURRENT")));
    }

    @Test
    @Tag("chaos")
    void learnerThatAnOperatorRemovesDuringItsRepairStaysOut() throws IOException {
        start();
        damage(victim);
        interruptAt(Stage.PROMOTING);
        removeAsOperator();

        RatisStore store = group.open(victim);
        until(() -> store.fault().isDone());
        group.close(victim);
        repair().enter(Stage.JOINING, directory(victim));

        assertRejected(group.config(victim), "an operator may have removed it");
        assertEquals(2, leader().members().all().size());
    }

    /** Leaves the files and members as a crash within a stage does. */
    private void interruptAt(Stage stage) throws IOException {
        StoreConfig config = group.config(victim);
        try (var remote = new RemoteGroup(config, List.of())) {
            var steps = new RepairSteps(config, directory(victim), remote);
            until(() -> steps.leave(InstantSource.system().instant()).isEmpty());
        }
        RepairRecord repair = repair();
        if (stage == Stage.SETTING_ASIDE) {
            Files.move(data.resolve("state"), Files.createDirectory(copy()).resolve("state"));
        } else if (stage != Stage.REMOVING) {
            // The repair of a former learner ends before the promotion.
            var learner = new Members.Member(victim, group.address(victim), Optional.empty(), true);
            record(Stage.REMOVING, List.of(learner), repair.started()).write(directory(victim));
            group.open(victim);
            awaitStage(victim, Stage.DONE);
            group.close(victim);
            assertTrue(leader().members().all().contains(learner));
        }
        repair.enter(stage, directory(victim));
    }

    private RepairRecord record(Stage stage, List<Members.Member> members, Instant started) {
        var member =
                members.stream().filter(one -> one.id().equals(victim)).findFirst().orElseThrow();
        return new RepairRecord(
                stage, started, member, 0, others().stream().map(group::address).toList());
    }

    /** Stops the victim with a copy of its directory that lacks 20 of its 40 keys. */
    private void rollBack() throws IOException {
        group.close(victim);
        Path old = folder.resolve("old");
        for (Path file : files()) {
            Files.copy(file, old.resolve(data.relativize(file)));
        }
        RatisStore store = group.open(victim);
        // A forwarded write need not wait for this member. A read does, and its response to the
        // next entry reports that.
        put(store, 20, 30);
        assertEquals(30, count(store));
        put(store, 30, 40);
        assertEquals(40, count(store));
        wipe();
        Files.move(old, data);
    }

    private void wipe() {
        group.close(victim);
        DataFolder.deleteTree(data);
        // A read succeeds only once a leader can commit.
        leader().currentRevision();
    }

    private Path damage(String id) throws IOException {
        group.close(id);
        return Files.writeString(raftFile(id, "raft-meta"), "damaged");
    }

    private void removeAsOperator() {
        assertChanged(() -> leader().members().remove(victim));
    }

    private void assertRepairs(int keys) {
        RatisStore store = group.open(victim);
        awaitStage(victim, Stage.DONE);
        assertEquals(keys, count(store));
        assertEquals(3, leader().members().all().stream().filter(one -> !one.learner()).count());
        assertEquals(Optional.of(repair().started()), store.lastRepair());
        assertFalse(store.fault().isDone());
    }

    private void assertRejected(StoreConfig config, String reason) throws IOException {
        List<Path> before = files();
        var rejected = assertThrows(DataFolderException.class, () -> open(config).close());
        assertTrue(rejected.getMessage().contains(reason), rejected::getMessage);
        assertEquals(before, files());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file ->
                            !file.endsWith("in_use.lock")
                                    && !file.startsWith(data.resolve("native")))
                    .sorted()
                    .toList();
        }
    }

    private void awaitStage(String id, Stage stage) {
        until(() -> directory(id).record().repair().orElseThrow().stage() == stage);
    }

    private StoreConfig impatient(String id) {
        return group.config(id).with(upkeep(HOUR, Duration.ZERO));
    }

    private RepairRecord repair() {
        return directory(victim).record().repair().orElseThrow();
    }

    private Path copy() {
        return new DamagedData(directory(victim), repair()).directory();
    }

    private DataFolder directory(String id) {
        return DataFolder.existing(group.dataFolder(id));
    }

    private Path raftFile(String id, String name) {
        return directory(id).log(group.config(id).clusterId()).resolve("current", name);
    }

    private List<String> others() {
        return group.ids().stream().filter(id -> !id.equals(victim)).toList();
    }

    private RatisStore leader() {
        return group.store(group.awaitLeader());
    }

    private static RatisStore open(StoreConfig config) {
        return RatisStore.open(config, new MetricRegistry());
    }

    private static void put(Store store, int from, int to) {
        for (int i = from; i < to; i++) {
            store.commit(Transaction.put(Bytes.utf8("k" + i), Bytes.utf8("v")));
        }
    }

    private static long count(Store store) {
        var all = KeyRange.prefix(Bytes.utf8("k"));
        return ((RangeOutcome.Found) store.range(RangeRequest.of(all).counting())).count();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(condition);
    }

    @Test
    void crashWhileReplayingTheMembersFromBeforeItsJoinNeedsNoRepair() throws IOException {
        start();
        byte[] before = Files.readAllBytes(raftFile(group.awaitLeader(), "raft-meta.conf"));
        String joined = group.newcomer();
        group.openWaiting(joined);
        var _ =
                group.store(group.awaitLeader())
                        .members()
                        .add(
                                new Members.Candidate(
                                        Optional.of(joined), group.address(joined), false));
        group.takenIn(joined);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> DataFolder.existing(group.dataFolder(joined)).record().isEnrolled());
        Revision revision = group.store(joined).currentRevision();
        group.close(joined);
        Files.write(raftFile(joined, "raft-meta.conf"), before);

        RatisStore restarted = group.open(joined);

        assertEquals(Optional.empty(), restarted.lastRepair());
        await().atMost(Duration.ofMinutes(1))
                .ignoreException(StoreException.Unavailable.class)
                .until(() -> restarted.currentRevision().equals(revision));
    }
}
