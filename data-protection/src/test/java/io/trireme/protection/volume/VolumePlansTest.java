package io.trireme.protection.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.text.Sha256;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.volume.VolumeRequest.Verb;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Phase;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Schedules, requests and problems. The claim {@code data} is on node {@code a}. */
final class VolumePlansTest {
    private static final Instant START = TestVolumes.START;

    private TestVolumes cluster;
    private ObjectNode claim;

    @BeforeEach
    void createClaim(@TempDir Path root) throws IOException {
        cluster = new TestVolumes(root);
        cluster.node("a", "data", "log", "other");
        cluster.node("b");
        claim = cluster.claim("data", "a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private boolean isDueAfter(int minutes) throws IOException {
        return BackupPlan.isDue(
                cluster.claims().getFirst(),
                cluster.bucket.presentKey().id(),
                START.plusSeconds(60L * minutes));
    }

    private static VolumeRequest request(Verb verb, String target) {
        return new VolumeRequest(verb, "shop", "data", target, "", Optional.empty(), "");
    }

    private void assertRejected(String reason, VolumeRequest request) {
        String message =
                assertThrows(RejectedException.class, () -> cluster.plan(request)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private List<String> problemsAfter(int minutes) throws IOException {
        return VolumeProblems.find(
                        cluster.claims(),
                        List.of(),
                        true,
                        Optional.empty(),
                        START.plusSeconds(60L * minutes))
                .stream()
                .map(problem -> problem.id() + ": " + problem.command())
                .toList();
    }

    @Test
    void newCopyIsTheNewestWhateverAWrongClockHasDated() throws IOException {
        Copy early = cluster.record("data", START);
        Copy ahead = cluster.record("data", START.plusSeconds(7200));
        Copy further = cluster.record("data", START.plusSeconds(7300));
        var last = new Copy(early.repository(), START.plusSeconds(60), "f".repeat(64), 1);

        cluster.bucket.addNewest(last, "data");
        cluster.bucket.addNewest(last, "data");

        List<Copy> copies = cluster.bucket.list().copies();
        assertEquals(
                Stream.of(early, ahead, further, last).map(Copy::snapshot).toList(),
                copies.stream().map(Copy::snapshot).toList());
        assertEquals(List.of(early, ahead, further), copies.subList(0, 3));
    }

    @Test
    void backupsAreHourlyWhateverAWrongClockHasDated() throws IOException {
        assertFalse(isDueAfter(4));
        assertTrue(isDueAfter(5));
        cluster.record("data", START.plusSeconds(300));
        cluster.record("data", START.plus(Duration.ofDays(400)));

        assertFalse(isDueAfter(64));
        assertTrue(isDueAfter(65));
    }

    @ParameterizedTest
    @CsvSource({
        "6h, '', PT6H",
        "6h, 30m, PT30M",
        "'OFF ', '', ''",
        "off, 2h, PT2H",
        "'', 1s, PT1H",
        "'', daily, PT1H"
    })
    void claimsIntervalPrecedesThatOfItsClass(String ofClass, String ofClaim, String expected)
            throws IOException {
        ObjectNode storageClass = cluster.add("storageclasses", "local", "{}");
        Map.of(storageClass, ofClass, claim, ofClaim).entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .forEach(entry ->
                        entry.getKey()
                                .withObject("/metadata/annotations")
                                .put(Inventory.INTERVAL, entry.getValue()));

        assertEquals(
                expected,
                cluster.claims().getFirst().interval().map(Duration::toString).orElse(""));
    }

    @Test
    void claimsOfOnePodAreCopiedTogether() throws IOException {
        cluster.claim("log", "a");
        cluster.claim("other", "a");
        cluster.pod("db", "a", "data", "log");

        List<VolumeTask> tasks = cluster.plan(VolumeRequest.of(Verb.BACKUP, "", "")).tasks();

        assertEquals(
                List.of(List.of("data", "log"), List.of("other")),
                tasks.stream()
                        .map(task -> task.parts().stream().map(VolumeTask.Part::claim).toList())
                        .toList());
    }

    @Test
    void retentionCountsBackFromTheNewestCopyAndKeepsOneBeforeIt() throws IOException {
        var copies = new ArrayList<Copy>();
        for (int day = 0; day < 10; day++) {
            copies.add(cluster.record("data", START.plus(Duration.ofDays(day))));
        }
        Instant muchLater = START.plus(Duration.ofDays(1000));

        assertEquals(
                copies.subList(0, 2), BackupPlan.expired(copies, Duration.ofDays(7), muchLater));
        assertEquals(copies.subList(0, 7), BackupPlan.expired(copies, Duration.ZERO, muchLater));
    }

    @Test
    void restoreTakesTheLastCopyUpToATime() throws IOException {
        Copy first = cluster.record("data", START);
        cluster.record("data", START.plusSeconds(3600));
        var request =
                new VolumeRequest(
                        Verb.RESTORE,
                        "shop",
                        "data",
                        "",
                        "",
                        Optional.of(START.plusSeconds(600)),
                        "");

        VolumeRequest.Plan plan = cluster.plan(request);

        assertEquals(Optional.of(first), plan.tasks().getFirst().part().copy());
        assertTrue(plan.effects().getFirst().contains("10 min before"), plan.effects()::toString);
    }

    @Test
    void volumeIsFilledElsewhereOnlyOnceItIsDeclaredLost() throws IOException {
        cluster.record("data", START);
        assertRejected("is not lost", request(Verb.REPLACE, "b"));
        cluster.node("a", "data").remove("status");

        assertRejected("--lost", request(Verb.RESTORE, "b"));
        assertRejected("--lost", request(Verb.MOVE, "b"));
        assertEquals(
                Kind.REPLACE, cluster.plan(request(Verb.REPLACE, "b")).tasks().getFirst().kind());
    }

    @Test
    void totalRestoreLeavesSurvivorsAloneAndNamesClaimsWithoutACopy() throws IOException {
        cluster.record("data", START);
        cluster.claim("copied", "gone");
        cluster.record("copied", START);
        cluster.claim("uncopied", "gone");

        VolumeRequest.Plan plan = cluster.plan(VolumeRequest.replaceAll(Optional.empty()));

        assertEquals(
                List.of("copied"), plan.tasks().stream().map(task -> task.part().claim()).toList());
        assertEquals(List.of("shop/uncopied has no copy"), plan.omissions());
    }

    @Test
    void lostVolumeWaitsForItsNodeOrForEnoughOthers() throws Exception {
        VolumeTask.Part part = cluster.claims().getFirst().part();
        String id =
                cluster.state
                        .begin(
                                VolumeTask.begin(
                                        "cluster", Kind.REPLACE, START, "c", "", 3, List.of(part)))
                        .id();
        assertEquals(Phase.AWAIT_NODES, cluster.step(id).phase());

        cluster.node("c");

        assertEquals("c", cluster.step(id).target());
    }

    @Test
    void totalRestoreGoesOnOnceAsManyNodesWorkAsTheOldClusterHad() throws Exception {
        cluster.record("data", START);
        cluster.node("a", "data").remove("status");
        cluster.node("b").remove("status");
        cluster.now = START.plusSeconds(60);
        cluster.node("c");
        VolumeTask task =
                cluster.plan(VolumeRequest.replaceAll(Optional.empty())).tasks().getFirst();
        assertEquals(Phase.AWAIT_NODES, cluster.step(cluster.state.begin(task).id()).phase());

        cluster.node("d");

        assertEquals(Phase.BLOCK, cluster.step(task.id()).phase());
    }

    @Test
    void moveNeedsATargetThatPodsCanUseAndPodsThatReturn() {
        assertRejected("no node c", request(Verb.MOVE, "c"));
        cluster.node("c").withObject("/spec").put("unschedulable", true);
        assertRejected("cordoned", request(Verb.MOVE, "c"));
        cluster.node("c")
                .withObject("/metadata/annotations")
                .put(LocalVolumeProtocol.DIRECTORY, "/elsewhere");
        assertRejected("another directory", request(Verb.MOVE, "c"));
        cluster.pod("bare", "a", "data").withObject("/metadata").remove("ownerReferences");
        assertRejected("delete it first", request(Verb.MOVE, "b"));
    }

    @Test
    void repeatedCommandFollowsItsTaskAndAnotherIsRejected() throws IOException {
        cluster.node("c");
        VolumeTask move =
                cluster.state.begin(cluster.plan(request(Verb.MOVE, "b")).tasks().getFirst());

        assertEquals(List.of(move), cluster.plan(request(Verb.MOVE, "b")).tasks());
        assertRejected("trireme volume cancel data -n shop", request(Verb.MOVE, "c"));
        assertEquals(
                move,
                cluster.state.begin(
                        VolumeTask.begin(
                                "cluster", Kind.BACKUP, START, "a", "a", 0, move.parts())));
    }

    @ParameterizedTest
    @EnumSource(value = Kind.class, names = "BACKUP", mode = EnumSource.Mode.EXCLUDE)
    void failureUndoesATaskUntilPodsCanWriteToItsData(Kind kind) {
        boolean started = false;
        for (var task = VolumeTask.begin("cluster", kind, START, "a", "b", 0, List.of());
                task.active();
                task = task.next(START)) {
            started |= task.phase() == Phase.START;
            assertEquals(
                    !started, task.failed("a fault", START).phase() == Phase.UNDO, task::toString);
        }
        assertTrue(started);
    }

    @Test
    void newRecoveryKeyMakesABackupDue() throws IOException {
        cluster.record("data", START);

        RecoveryKeys.replace(cluster.pki, RecoveryKey.generate());

        assertTrue(isDueAfter(1));
    }

    @Test
    void copiesOfOtherHistoriesDoNotCount() throws IOException {
        Copy inherited = cluster.record("trireme-former", "data", START.minusSeconds(1));
        cluster.record("trireme-former", "data", START.plusSeconds(1));
        cluster.record("trireme-drill", "data", START.minusSeconds(2));

        assertEquals(List.of(inherited), cluster.claims().getFirst().copies());
    }

    @Test
    void oneOfAPodsClaimsDoesNotGoBackWhileThePodExists() throws IOException {
        cluster.record("data", START);
        cluster.claim("log", "a");
        cluster.pod("db", "a", "data", "log");

        assertRejected("--to-time " + START, request(Verb.RESTORE, ""));
    }

    @Test
    void swapInPlaceCannotBeCanceledWhileItsNodeIsUp() throws IOException {
        cluster.record("data", START);
        VolumeTask restore = cluster.plan(request(Verb.RESTORE, "")).tasks().getFirst();
        cluster.state.begin(restore.in(Phase.SWAP, START, ""));
        assertRejected("no task that can be canceled", request(Verb.CANCEL, ""));

        cluster.remove("nodes", "a");

        assertEquals(1, cluster.plan(request(Verb.CANCEL, "")).tasks().size());
    }

    @Test
    void dataOnAnotherNodeIsOfferedIfThatHasMadeTheNewestCopy() throws IOException {
        Repository old = cluster.record("data", START).repository();
        cluster.node("a");
        cluster.node("b", "data");
        assertEquals(
                List.of("volume-lost: trireme volume restore data -n shop --lost"),
                problemsAfter(1));

        var moved =
                new Repository(
                        old.archive(), old.volume(), old.keyId(), cluster.inventory.holderOf("b"));
        cluster.bucket
                .records()
                .add(new Copy(moved, START.plusSeconds(1), Sha256.hex("b"), 1), "data");

        assertEquals(
                List.of("volume-lost: trireme volume move data -n shop --to b"), problemsAfter(1));
        assertRejected("may be newer", request(Verb.REPLACE, ""));
        assertEquals(Kind.ADOPT, cluster.plan(request(Verb.MOVE, "b")).tasks().getFirst().kind());
    }

    @Test
    void claimIsLostOnlyWithoutDataAndCopy() throws IOException {
        Instant later = START.plusSeconds(60);
        cluster.node("a").remove("status");
        assertFalse(VolumeProblems.isBeyondRepair(cluster.claims().getFirst(), later));
        cluster.node("a");
        assertTrue(VolumeProblems.isBeyondRepair(cluster.claims().getFirst(), later));
        cluster.record("data", START);
        assertFalse(VolumeProblems.isBeyondRepair(cluster.claims().getFirst(), later));
    }

    @Test
    void problemsNameWhatToRun() throws IOException {
        assertEquals(List.of(), problemsAfter(59));
        assertEquals(
                List.of("volume-without-copy: trireme volume backup data -n shop"),
                problemsAfter(60));
        cluster.record("data", START);
        assertEquals(List.of(), problemsAfter(119));
        assertEquals(
                List.of("volume-copy-late: trireme volume backup data -n shop"),
                problemsAfter(120));
        cluster.node("a");
        assertEquals(
                List.of("volume-lost: trireme volume restore data -n shop --lost"),
                problemsAfter(1));
    }

    @Test
    void reportFromBeforeARestoreProvesNothing() {
        var restored = new Inventory(cluster, new VolumeState(cluster.state.store(), "restored"));

        assertEquals(
                ClaimStatus.Data.UNKNOWN, restored.claims(Map.of(), List.of()).getFirst().data());
        assertEquals(List.of(), restored.workingNodes());
    }
}
