package io.trireme.operations.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.operations.Operation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress;
import io.trireme.operations.Progress.Phase;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

final class StragglersTest {
    private static final List<String> WORKER = List.of("worker-2");
    private static final List<String> NOBODY = List.of();

    private final Plan cluster = new UpgradePlanTest().plan(3);
    private final Plan worker = new UpgradePlanTest().planOfWorker();
    private final Stragglers missed =
            Stragglers.NONE.after(ended(cluster, Phase.FINISHED, WORKER, NOBODY));

    private static Operation ended(
            Plan plan, Phase phase, List<String> skipped, List<String> notUndone) {
        return new Operation(
                new Operation.Header(
                        UUID.randomUUID().toString(), "cluster", "admin", Instant.EPOCH, false),
                plan,
                new Progress(
                        phase,
                        0,
                        new Progress.Current(false, false, 0, ""),
                        1,
                        false,
                        false,
                        "a cause",
                        skipped,
                        notUndone));
    }

    @Test
    void workerWaitsUntilItHasCaughtUp() {
        assertEquals(Optional.of(UpgradePlanTest.UPGRADE), missed.upgrade());
        assertEquals(WORKER, missed.after(ended(worker, Phase.FINISHED, WORKER, NOBODY)).waiting());
        assertEquals(NOBODY, missed.after(ended(worker, Phase.FINISHED, NOBODY, NOBODY)).waiting());
    }

    @Test
    void workerIsRememberedWithoutTheLeadersLoop() {
        try (var store = new InMemoryStore()) {
            var catchUp = new CatchUp(store, null, Path.of("."));

            catchUp.recordEnd(ended(cluster, Phase.FINISHED, WORKER, NOBODY));

            assertEquals(List.of("a".repeat(64)), catchUp.awaitedPackages());
        }
    }

    @Test
    void failedCatchUpIsNotRepeated() {
        Stragglers after = missed.after(ended(worker, Phase.UNDONE, NOBODY, NOBODY));

        assertEquals(NOBODY, after.waiting());
        assertEquals(Map.of("worker-2", "a cause"), after.failed());
    }

    @Test
    void workerThatMissedARollbackIsRolledBackOnce() {
        Operation undone = ended(cluster, Phase.UNDONE, List.of("worker-1"), WORKER);

        Stragglers after = Stragglers.NONE.after(undone);

        assertEquals(WORKER, after.ahead());
        assertEquals(NOBODY, after.behind());
        assertEquals(NOBODY, after.without("worker-2").after(undone).waiting());
    }

    @Test
    void versionIsHeldUntilAnUpgradeHasFinishedOrIsUndone() {
        for (Phase phase : Phase.values()) {
            assertEquals(
                    phase != Phase.FINISHED && phase != Phase.UNDONE,
                    Upgrades.holdsVersion(Optional.of(ended(cluster, phase, NOBODY, NOBODY))));
        }
    }

    @Test
    void storedFormatIsStillRead() {
        String stored =
                """
                {"seen":"%s","upgrade":{"target":{"format":"DEB","sha256":"%s","bytes":104857600,
                "build":{"release":"0.4.0","id":"new","architecture":"amd64","oldestVersion":3,"newestVersion":4}},
                "rollbackSeconds":30,"check":true},"behind":["worker-2"],"ahead":[],"failed":{}}\
                """
                        .formatted(missed.seen(), "a".repeat(64));

        assertEquals(missed, JsonMapper.shared().readValue(stored, Stragglers.class));
    }
}
