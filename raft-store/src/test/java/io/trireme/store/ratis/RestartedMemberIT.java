package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.Watch;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Members that close, come back, lag behind or are alone. */
@Timeout(120)
class RestartedMemberIT {
    private static final Bytes KEY = Bytes.utf8("/a");
    private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("/"));

    @TempDir private Path folder;

    @Test
    void whenTheLeaderClosesTheOthersGoOnAndAWatchHasNoGap() throws InterruptedException {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll()) {
            String leader = group.awaitLeader();
            RatisStore follower = group.store(group.follower());
            Watch watch = follower.watch(ALL, new Revision(1));
            for (int i = 0; i < 50; i++) {
                put(follower, KEY, "before" + i);
            }
            group.close(leader);
            long start = System.nanoTime();
            put(follower, KEY, "after");
            long outageMillis = (System.nanoTime() - start) / 1_000_000;
            assertTrue(outageMillis < 5_000, "write outage " + outageMillis + " ms");
            assertNotEquals(leader, group.awaitLeader());
            assertEquals(51, Watches.drain(watch, new Revision(52)).size());
        }
    }

    @Test
    void whenAllCloseAtOnceTheLeaderDoesNotWaitForASuccessor() {
        var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll();
        assertTimeout(TestGroup.HAND_ON_MAX.dividedBy(2), () -> group.close());
    }

    @Test
    void aLeaderThatIsTheLastToCloseHasNoSuccessor() {
        var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll();
        String leader = group.awaitLeader();
        group.ids().stream().filter(id -> !id.equals(leader)).forEach(group::close);
        assertTimeout(TestGroup.HAND_ON_MAX.dividedBy(2), () -> group.close(leader));
    }

    @Test
    void aMemberThatRestartsHoldsWhatItHeldAndCatchesUp() {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll()) {
            String follower = group.follower();
            put(group.store(follower), KEY, "1");
            group.close(follower);
            put(group.open().getFirst(), KEY, "2");
            RatisStore again = group.open(follower);
            assertEquals("2", read(again, KEY));
            assertEquals(new Revision(3), again.currentRevision());
        }
    }

    @Test
    void aWholeGroupThatRestartsHoldsWhatItAcknowledged() {
        var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll();
        for (int i = 0; i < 100; i++) {
            put(group.open().get(i % 3), Bytes.utf8("/" + i), "" + i);
        }
        group.close();
        try (group) {
            group.openAll();
            for (RatisStore store : group.open()) {
                var found =
                        assertInstanceOf(
                                RangeOutcome.Found.class, store.range(RangeRequest.of(ALL)));
                assertEquals(100, found.count());
                assertEquals(new Revision(101), found.revision());
            }
        }
    }

    /** Ratis 3.3.0 is reported to stay in its start then (RATIS-2661). */
    @Test
    void aGroupThatRestartsBeforeItsFirstConfigurationIsStoredElectsALeader() throws IOException {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3)) {
            var voting = new AtomicBoolean();
            CodeInjectionForTesting.put(
                    "RaftServerImpl.requestVote",
                    (id, _, _) -> {
                        if (!voting.get() && group.ids().contains(id.toString())) {
                            throw new IllegalStateException("the vote is lost");
                        }
                        return false;
                    });
            try {
                group.ids().forEach(group::open);
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> group.ids().stream().allMatch(id -> takesPart(group, id)));
                group.ids().forEach(group::close);
                try (Stream<Path> files = Files.walk(folder)) {
                    assertTrue(files.noneMatch(file -> file.endsWith("raft-meta.conf")));
                }
                voting.set(true);

                group.openAll();
            } finally {
                CodeInjectionForTesting.remove("RaftServerImpl.requestVote");
            }

            put(group.store(group.follower()), KEY, "1");
            group.open().forEach(store -> assertEquals("1", read(store, KEY)));
        }
    }

    private static boolean takesPart(TestGroup group, String id) {
        return DataFolder.existing(group.dataFolder(id))
                .record()
                .enrollment()
                .orElseThrow()
                .takesPart();
    }

    /** Ratis 3.3.0 is reported to stop committing then, while its heartbeats succeed. */
    @Test
    void writesGoOnWhenBothFollowersOfTheQuorumAreAtTheEndOfASnapshot() {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 5).openAll()) {
            String first = group.awaitLeader();
            List<String> lagging =
                    group.ids().stream().filter(id -> !id.equals(first)).limit(2).toList();
            lagging.forEach(group::close);
            put(group.store(first), KEY, "1");
            // It purges the log, so the members that return need a snapshot.
            erase(group.store(first));
            group.openIds().stream().filter(id -> !id.equals(first)).forEach(group::close);

            lagging.forEach(group::open);

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .untilAsserted(() -> put(group.store(first), KEY, "2"));
            group.open().forEach(store -> assertEquals("2", read(store, KEY)));
        }
    }

    private static void erase(RatisStore store) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> store.erase(store.currentRevision()));
    }

    @Test
    void aMemberThatLagsGetsASnapshotSyncsItAndItsWatchHasNoGap() throws Exception {
        var limits = StoreLimits.DEFAULT.withSnapshotEntries(100);
        try (var group = new TestGroup(folder, limits, 3).openAll();
                var fsyncs = new Recording()) {
            String lagging = group.follower();
            put(group.store(lagging), KEY, "first");
            group.close(lagging);
            RatisStore other = group.open().getFirst();
            // Ratis purges whole segments of its log, of 8 MiB.
            String large = "x".repeat(100_000);
            for (int i = 0; i < 400; i++) {
                put(other, Bytes.utf8("/" + i % 50), large + i);
            }
            Path abandoned = abandonedTransfer(group.dataFolder(lagging));
            fsyncs.enable("jdk.FileForce").withoutThreshold();
            fsyncs.start();
            RatisStore again = group.open(lagging);
            Watch watch = again.watch(ALL, new Revision(1));
            // Receiving and loading 40 MB may take a busy machine longer than a call waits.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> again.status().revision().equals(new Revision(402)));
            assertEquals(new Revision(402), again.currentRevision());
            assertEquals(401, Watches.drain(watch, new Revision(402)).size());
            assertEquals(other.range(RangeRequest.of(ALL)), again.range(RangeRequest.of(ALL)));
            put(again, KEY, "after");
            assertEquals("after", read(other, KEY));
            assertSnapshotSynced(group.dataFolder(lagging), fsyncs);
            assertFalse(Files.exists(abandoned));
        }
    }

    private static Path abandonedTransfer(Path data) throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            Path checkpoints = paths.filter(path -> path.endsWith("sm")).findFirst().orElseThrow();
            Path transfer = checkpoints.resolveSibling("tmp").resolve("snapshot-abandoned");
            Files.writeString(Files.createDirectories(transfer).resolve("000001.sst"), "part");
            return transfer;
        }
    }

    /** Files and directory are synced where they were received, and then their new parent. */
    private void assertSnapshotSynced(Path data, Recording fsyncs) throws IOException {
        Path dump = folder.resolve("fsyncs.jfr");
        fsyncs.dump(dump);
        List<Path> synced =
                RecordingFile.readAllEvents(dump).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .filter(path -> path.startsWith(data))
                        .toList();
        Path received =
                synced.stream()
                        .filter(path ->
                                path.toString().matches(".*/tmp/snapshot-[^/]*/checkpoint-[^/]*"))
                        .findFirst()
                        .orElseThrow(
                                () -> new AssertionError("no received directory in " + synced));
        for (String file : List.of("CURRENT", "MANIFEST-\\d+", "OPTIONS-\\d+", "\\d+\\.sst")) {
            assertTrue(
                    synced.stream()
                            .anyMatch(path ->
                                    path.getParent().equals(received)
                                            && path.getFileName().toString().matches(file)),
                    () -> file + " in " + synced);
        }
        Path parent = received.getParent().getParent().resolveSibling("sm");
        assertTrue(synced.lastIndexOf(parent) > synced.indexOf(received), synced::toString);
    }

    @Test
    void aCheckpointIsMadeAfterSoManyBytesToo() {
        var limits = StoreLimits.DEFAULT.withSnapshotBytes(1 << 20);
        try (var group = new TestGroup(folder, limits, 1).openAll()) {
            RatisStore store = group.open().getFirst();
            String large = "x".repeat(100_000);
            for (int i = 0; i < 100; i++) {
                put(store, KEY, large);
            }
            Path data = group.dataFolder(group.ids().getFirst());
            // The member deletes files during the walk.
            await().ignoreException(UncheckedIOException.class)
                    .until(() -> {
                        try (var files = Files.walk(data)) {
                            return files.map(path -> path.getFileName().toString())
                                    .anyMatch(name -> name.matches("checkpoint-\\d.*"));
                        }
                    });
        }
    }

    @Test
    void aMemberWithoutQuorumRefusesLinearizableReadsAndWritesAndStillReadsItsOwn() {
        try (var group = new TestGroup(folder, StoreLimits.DEFAULT, 3).openAll()) {
            String leader = group.awaitLeader();
            RatisStore alone = group.store(leader);
            put(alone, KEY, "1");
            for (String id : group.ids()) {
                if (!id.equals(leader)) {
                    group.close(id);
                }
            }
            assertThrows(StoreException.Unavailable.class, () -> read(alone, KEY));
            assertThrows(StoreException.class, () -> put(alone, KEY, "2"));
            var found =
                    assertInstanceOf(
                            RangeOutcome.Found.class,
                            alone.range(
                                    RangeRequest.of(KEY)
                                            .with(io.trireme.store.Consistency.SERIALIZABLE)));
            assertEquals("1", found.entries().getFirst().value().toUtf8());
        }
    }

    private static void put(Store store, Bytes key, String value) {
        store.commit(Transaction.put(key, Bytes.utf8(value)));
    }

    private static String read(Store store, Bytes key) {
        var found = assertInstanceOf(RangeOutcome.Found.class, store.range(RangeRequest.of(key)));
        return found.entries().isEmpty() ? "" : found.entries().getFirst().value().toUtf8();
    }
}
