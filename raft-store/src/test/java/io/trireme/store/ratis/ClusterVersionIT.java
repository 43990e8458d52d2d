package io.trireme.store.ratis;

import static io.trireme.store.ClusterVersion.CURRENT;
import static io.trireme.store.ClusterVersion.OLDEST;
import static io.trireme.store.ratis.MembershipAssertions.assertChanged;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Backup;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Revision;
import io.trireme.store.VersionOutcome;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreUpkeep;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.MemberRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

class ClusterVersionIT {
    @TempDir private Path directory;

    @Test
    void aNewClusterHasTheCurrentVersionInItsDirectoryAndItsBackups() throws IOException {
        try (var group = group(Optional.empty(), 1).openAll()) {
            String id = group.ids().getFirst();
            awaitCurrent(group);
            assertEquals("trireme-store 7", format(group, id));
            assertEquals(CURRENT, backupVersion(group.store(id)));
            group.close(id);
            assertEquals(CURRENT, group.open(id).clusterVersion());
        }
    }

    @Test
    void aNewClusterServesWithoutItsLastFounderAndIsRaisedOnceThatStarts() throws IOException {
        try (var group = group(Optional.empty(), 3)) {
            group.ids().subList(0, 2).forEach(id -> group.open(id).holdVersionWhile(() -> true));
            String leader = group.awaitLeader();
            awaitServing(group.store(leader));
            assertEquals("trireme-store 6", format(group, leader));

            group.open(group.ids().getLast());

            awaitCurrent(group);
        }
    }

    @Test
    void aFounderOfAnEarlierBuildDoesNotCountAsOne() throws IOException {
        try (var group = group(Optional.empty(), 1)) {
            var folder = DataFolder.open(group.config(group.ids().getFirst()));
            folder.update(MemberRecord::asFounder);
            assertTrue(folder.record().isFounder());

            Files.writeString(
                    group.dataFolder(group.ids().getFirst()).resolve("founder"),
                    "this member founded its cluster\n");

            assertFalse(folder.record().isFounder());
        }
    }

    @Test
    void aHeldVersionIsRaisedOnRequestOnceEveryMemberResponds() throws IOException {
        try (var group = restored(Optional.empty(), 3, oldBackup())) {
            String follower = group.follower();
            RatisStore leader = group.store(group.awaitLeader());
            awaitServing(group.store(follower));
            assertEquals("trireme-store 6", format(group, follower));
            assertEquals(OLDEST, backupVersion(leader));
            assertInstanceOf(
                    VersionOutcome.Rejected.class, group.store(follower).raiseClusterVersion());

            group.close(follower);
            awaitOutcome(group, "the version of member " + follower + " is unknown");
            assertEquals(OLDEST, leader.clusterVersion());

            group.open(follower).reportTrialWhile(() -> true);

            awaitOutcome(group, "a build that is not installed: " + follower);

            group.store(follower).reportTrialWhile(() -> false);
            awaitOutcome(group, new VersionOutcome.Reached(CURRENT).toString());
            awaitCurrent(group);
            assertEquals("trireme-store 7", format(group, follower));

            var planned = assertChanged(() -> leader.members().dryRun().remove(follower));
            assertEquals(2, planned.members().size());
            assertEquals(3, leader.members().all().size());
        }
    }

    @Test
    void anUpgradedClusterRaisesItsVersionAfterTheDelay() throws IOException {
        try (var group = restored(Optional.of(Duration.ofMillis(200)), 1, oldBackup())) {
            awaitCurrent(group);
        }
    }

    @Test
    void aDueVersionStaysWhileItIsHeld() throws IOException {
        try (var group = restored(Optional.of(Duration.ZERO), 3, oldBackup(), 2)) {
            var held = new AtomicBoolean(true);
            var asked = new AtomicInteger();
            BooleanSupplier hold = () -> asked.incrementAndGet() > 0 && held.get();
            group.ids().subList(0, 2).forEach(id -> group.store(id).holdVersionWhile(hold));
            RatisStore first = group.store(group.awaitLeader());

            group.open(group.ids().getLast()).holdVersionWhile(hold);

            await().atMost(Duration.ofMinutes(1)).until(() -> asked.get() >= 3);
            awaitServing(first);
            assertEquals(OLDEST, backupVersion(first));
            held.set(false);
            awaitCurrent(group);
        }
    }

    @Test
    void olderDataIsRaisedBeforeTheFirstReadAndARecoveryKeepsTheVersion() throws IOException {
        try (var group = restored(Optional.empty(), 1, oldBackup())) {
            String id = group.ids().getFirst();
            awaitServing(group.store(id));
            assertEquals("trireme-store 6", format(group, id));
            group.close(id);
            try (var survivor = SurvivingMember.open(group.dataFolder(id))) {
                var recovered =
                        survivor.backup(
                                directory.resolve("scratch"),
                                directory.resolve("recovered"),
                                Instant.EPOCH);
                assertEquals(OLDEST, recovered.backup().clusterVersion());
                assertTrue(recovered.backup().keys() > 0);
            }
        }
    }

    private TestGroup group(Optional<Duration> delay, int size) {
        var upkeep =
                new StoreUpkeep(
                        StoreUpkeep.DEFAULT.quota(), StoreUpkeep.DEFAULT.retention(), delay);
        return new TestGroup(directory, StoreLimits.DEFAULT, upkeep, size);
    }

    private TestGroup restored(Optional<Duration> delay, int size, Path backup) throws IOException {
        return restored(delay, size, backup, size);
    }

    /** The version cannot rise until all members are open. */
    private TestGroup restored(Optional<Duration> delay, int size, Path backup, int open)
            throws IOException {
        TestGroup group = group(delay, size);
        for (String id : group.ids()) {
            RestoredMember.make(group.config(id), backup, new Revision(1_000));
        }
        group.ids().subList(0, open).forEach(group::open);
        return group;
    }

    /** Members that are restored from it have version 2, and are no founders. */
    private Path oldBackup() throws IOException {
        Path file = directory.resolve("old");
        try (var content = getClass().getResourceAsStream("/formats/cluster-version-2.backup")) {
            Files.copy(content, file);
        }
        return file;
    }

    private ClusterVersion backupVersion(RatisStore store) throws IOException {
        Path file = directory.resolve("backup");
        try (Backup backup = store.backup()) {
            Files.copy(backup.content(), file);
        }
        return BackupReader.verify(file).clusterVersion();
    }

    private static void awaitServing(RatisStore store) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> store.currentRevision() != null);
    }

    private static void awaitOutcome(TestGroup group, String text) {
        await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> group.store(group.awaitLeader()).raiseClusterVersion().toString(),
                        outcome -> outcome.contains(text));
    }

    private static void awaitCurrent(TestGroup group) {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        group.open().stream().allMatch(s -> s.clusterVersion().equals(CURRENT)));
    }

    private static String format(TestGroup group, String id) throws IOException {
        return Files.readAllLines(group.dataFolder(id).resolve("member")).getFirst();
    }
}
