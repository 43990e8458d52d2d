package io.trireme.protection.volume;

import io.trireme.client.ApiClientException;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.task.Deadline;
import io.trireme.protection.volume.VolumeState.Stored;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Phase;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Watch;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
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
    private static final Logger log = LoggerFactory.getLogger(VolumeKeeper.class);

    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
    private static final Duration FINISHED_RETENTION = Duration.ofMinutes(10);

    private final Inventory inventory;
    private final VolumeState state;
    private final VolumeObjects objects;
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
        this.objects = steps.objects();
        this.bucket = steps.bucket();
        this.clock = steps.clock();
        this.events = events;
        this.driver = new TaskDriver(steps, objects.client());
        this.maintenance = maintenance;
        this.changes =
                state.store()
                        .watch(
                                KeyRange.prefix(Bytes.utf8(VolumeState.TASKS)),
                                new Revision(state.store().status().revision().value() + 1));
        changes.reportProgressFrom(Revision.MAX);
    }

    /** Returns when this server no longer leads, or the store has ended the watch. */
    void runWhile(BooleanSupplier leading) throws IOException, InterruptedException {
        do {
            try {
                step();
            } catch (ApiClientException e) {
                // A webhook that rejects one write must not stop the tasks that are under way.
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot update a volume or its Node, will retry");
                survey = Deadline.in(PERIOD);
            }
        } while (awaitWork() && leading.getAsBoolean());
    }

    private void step() throws IOException, InterruptedException {
        List<Stored<VolumeTask>> stored = state.storedTasks();
        driver.advance(stored);
        List<VolumeTask> tasks = stored.stream().map(Stored::value).toList();
        Set<String> ended =
                tasks.stream()
                        .filter(task -> !task.active())
                        .map(VolumeTask::id)
                        .collect(Collectors.toSet());
        if (survey.passed()) {
            survey(tasks);
            finished = ended;
            survey = Deadline.in(PERIOD);
        } else if (!finished.containsAll(ended) && survey.left().compareTo(PERIOD_MIN) > 0) {
            survey = Deadline.in(PERIOD_MIN);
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

    private void survey(List<VolumeTask> tasks) throws IOException, InterruptedException {
        Instant now = clock.instant();
        Optional<Map<String, List<Copy>>> copies = maintenance.findCopies(tasks);
        List<ClaimStatus> claims = inventory.claims(copies.orElse(Map.of()), tasks);
        Optional<String> failure = maintenance.findListingFailure();
        if (!bucket.isSet() || copies.isPresent() || failure.isPresent()) {
            state.setProblems(
                    VolumeProblems.find(
                            claims, state.failedChecks(), bucket.isSet(), failure, now));
        }
        if (copies.isPresent() && bucket.findOwnArchive().isPresent()) {
            beginBackups(claims, now);
        }
        for (ClaimStatus claim : claims) {
            boolean lost =
                    (copies.isPresent() || !bucket.isSet())
                            && VolumeProblems.isBeyondRepair(claim, now);
            if (lost != inventory.isMarkedLost(claim.volume())) {
                objects.markLost(claim.volume(), lost);
            }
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

    /** Begins no more than can run, the claims with the oldest copies first. */
    private void beginBackups(List<ClaimStatus> claims, Instant now) throws IOException {
        String keyId = bucket.presentKey().id();
        Set<String> uploading =
                claims.stream()
                        .filter(claim -> claim.busy() && !claim.filling())
                        .map(ClaimStatus::node)
                        .collect(Collectors.toCollection(HashSet::new));
        List<ClaimStatus> due =
                claims.stream()
                        .filter(claim -> BackupPlan.isDue(claim, keyId, now))
                        .sorted(
                                Comparator.comparing(claim ->
                                        claim.findNewest().map(Copy::time).orElse(Instant.MIN)))
                        .toList();
        for (ClaimStatus claim : due) {
            if (uploading.size() < TaskDriver.BACKUPS_MAX && uploading.add(claim.node())) {
                List<VolumeTask.Part> parts =
                        BackupPlan.group(claim, claims, inventory.users(claim.namespace())).stream()
                                .map(ClaimStatus::part)
                                .toList();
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
