package io.trireme.protection.volume;

import io.trireme.client.events.EventRecorder;
import io.trireme.node.task.Deadline;
import io.trireme.protection.volume.VolumeState.Stored;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Phase;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Watch;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The Raft leader's work for one term: it begins the backups that are due, drives the tasks and
 * finds the problems. One thread runs it.
 */
final class VolumeKeeper implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration FINISHED_RETENTION = Duration.ofMinutes(10);

    private final Inventory inventory;
    private final VolumeState state;
    private final Bucket bucket;
    private final InstantSource clock;
    private final EventRecorder events;
    private final TaskDriver driver;
    private final CopyMaintenance maintenance;
    private final Watch changes;
    private Deadline survey = Deadline.now();
    private Set<String> finished = Set.of();
    private Set<List<String>> warned = Set.of();

    VolumeKeeper(TaskSteps steps, EventRecorder events, CopyMaintenance maintenance) {
        this.inventory = steps.inventory();
        this.state = inventory.state();
        this.bucket = steps.bucket();
        this.clock = steps.clock();
        this.events = events;
        this.driver = new TaskDriver(steps, steps.objects().client());
        this.maintenance = maintenance;
        this.changes =
                state.store()
                        .watch(
                                KeyRange.prefix(Bytes.utf8(VolumeState.TASKS)),
                                new Revision(state.store().status().revision().value() + 1));
    }

    /** Returns when this server no longer leads, or the store has ended the watch. */
    void runWhile(BooleanSupplier leading) throws InterruptedException {
        do {
            step();
        } while (awaitWork() && leading.getAsBoolean());
    }

    private void step() throws InterruptedException {
        List<Stored<VolumeTask>> stored = state.storedTasks();
        driver.advance(stored);
        List<VolumeTask> tasks = stored.stream().map(Stored::value).toList();
        Set<String> ended =
                tasks.stream()
                        .filter(task -> !task.active())
                        .map(VolumeTask::id)
                        .collect(Collectors.toSet());
        if (survey.passed() || !finished.containsAll(ended)) {
            survey(tasks);
            finished = ended;
            survey = Deadline.in(PERIOD);
        }
    }

    private boolean awaitWork() throws InterruptedException {
        while (!survey.passed()) {
            if (!(changes.poll(survey.left()) instanceof Watch.Events(var changed, var _))) {
                return false;
            } else if (!changed.isEmpty()) {
                break;
            }
        }
        return true;
    }

    private void survey(List<VolumeTask> tasks) {
        Instant now = clock.instant();
        Optional<Map<String, List<Copy>>> copies = maintenance.findCopies(tasks);
        List<ClaimStatus> claims = inventory.claims(copies.orElse(Map.of()), tasks);
        Optional<String> failure = maintenance.findListingFailure();
        if (!bucket.isSet() || copies.isPresent() || failure.isPresent()) {
            state.setProblems(
                    VolumeProblems.find(claims, state.damage(), bucket.isSet(), failure, now));
        }
        if (copies.isPresent() && bucket.findOwnArchive().isPresent()) {
            beginBackups(claims, now);
        }
        warn(claims);
        Set<VolumeTask> shown =
                claims.stream()
                        .flatMap(claim -> claim.task().stream())
                        .filter(task -> task.kind() == Kind.BACKUP && task.phase() == Phase.FAILED)
                        .collect(Collectors.toSet());
        for (VolumeTask task : tasks) {
            if (!task.active()
                    && !shown.contains(task)
                    && Duration.between(task.changed(), now).abs().compareTo(FINISHED_RETENTION)
                            > 0) {
                state.removeTask(task.id());
            }
        }
    }

    private void beginBackups(List<ClaimStatus> claims, Instant now) {
        var begun = new HashSet<ClaimStatus>();
        var users = new HashMap<String, List<ClaimUser>>();
        for (ClaimStatus claim : claims) {
            if (BackupPlan.isDue(claim, now) && !begun.contains(claim)) {
                List<ClaimStatus> group =
                        BackupPlan.group(
                                claim,
                                claims,
                                users.computeIfAbsent(claim.namespace(), inventory::users));
                begun.addAll(group);
                var parts = group.stream().map(ClaimStatus::part).toList();
                var _ =
                        state.begin(
                                VolumeTask.begin(
                                        state.clusterId(),
                                        Kind.BACKUP,
                                        now,
                                        claim.node(),
                                        claim.node(),
                                        0,
                                        parts));
            }
        }
    }

    /** Tells a claim's owner, who may not see the status. Each warning is sent when it is new. */
    private void warn(List<ClaimStatus> claims) {
        var present = new HashSet<List<String>>();
        for (ClaimStatus claim : claims) {
            var warnings = new TreeMap<String, String>();
            VolumeProblems.findOverSize(claim)
                    .ifPresent(problem -> warnings.put("VolumeOverSize", problem.message()));
            claim.invalidInterval()
                    .ifPresent(_ ->
                            warnings.put(
                                    "InvalidBackupInterval",
                                    Inventory.INTERVAL
                                            + " must be off, or a duration of at least 5m; using 1h"));
            claim.task()
                    .filter(task -> task.phase() == Phase.FAILED)
                    .ifPresent(task ->
                            warnings.put(
                                    task.kind() == Kind.BACKUP
                                            ? "BackupFailed"
                                            : "RestoreOrMoveFailed",
                                    task.outcome()));
            warnings.forEach((reason, message) -> {
                var warning = List.of(claim.volume(), reason, message);
                present.add(warning);
                if (!warned.contains(warning)) {
                    inventory
                            .findClaim(claim)
                            .ifPresent(object -> events.warning(object, reason, message));
                }
            });
        }
        warned = present;
    }

    @Override
    public void close() {
        changes.close();
        driver.close();
    }
}
