package io.trireme.protection.volume;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ConfigException;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.node.kubelet.volumecopy.Restic;
import io.trireme.protection.volume.VolumeTask.Kind;
import io.trireme.protection.volume.VolumeTask.Phase;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Raft leader's thread for the bucket. Every hour it lists the copies, and deletes the expired
 * ones. Once a day it prunes and checks each repository of its own archive.
 */
final class CopyMaintenance implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofHours(1);

    /** Each day's check reads another part of the data, so that all of it is read in this many. */
    private static final int CHECK_DAYS = 30;

    private final TaskSteps steps;
    private final VolumeState state;
    private final Bucket bucket;
    private final Duration retention;
    private final BackgroundLoop loop =
            FeatureLoops.of(
                    "volume-maintenance",
                    "cannot maintain the volumes' copies",
                    Duration.ofSeconds(5),
                    this::run);

    private volatile Optional<List<Copy>> listed = Optional.empty();
    private volatile Optional<String> listingFailure = Optional.empty();

    /** The copies that tasks have made, until a listing has them. */
    private final Set<Copy> made = ConcurrentHashMap.newKeySet();

    /** The tasks that had ended before the first listing. Their copies may be in another bucket. */
    private final Set<String> earlier;

    CopyMaintenance(TaskSteps steps, Duration retention) {
        this.steps = steps;
        this.state = steps.inventory().state();
        this.bucket = steps.bucket();
        this.retention = retention;
        this.earlier =
                state.tasks().stream()
                        .filter(task -> !task.active())
                        .map(VolumeTask::id)
                        .collect(Collectors.toSet());
    }

    void start() {
        loop.start();
    }

    /** By volume; empty until the bucket has been listed. Any thread may call it. */
    Optional<Map<String, List<Copy>>> findCopies(List<VolumeTask> tasks) {
        tasks.stream()
                .filter(task -> task.kind() == Kind.BACKUP && task.phase() == Phase.DONE)
                .filter(task -> !earlier.contains(task.id()))
                .forEach(task -> task.parts().forEach(part -> made.add(part.copy().orElseThrow())));
        List<Copy> recent = List.copyOf(made);
        return listed.map(copies ->
                CopyRecords.byVolume(Stream.concat(copies.stream(), recent.stream()).distinct()));
    }

    Optional<String> findListingFailure() {
        return listingFailure;
    }

    private Duration run() throws IOException, InterruptedException {
        state.retainNodes(node -> steps.inventory().findNode(node).isPresent());
        if (!bucket.isSet()) {
            return PERIOD;
        }
        List<Copy> known = List.copyOf(made);
        CopyRecords.Listing listing;
        try {
            listing = bucket.list();
        } catch (IOException | ConfigException e) {
            listingFailure = Optional.of(BackgroundLoop.reason(e));
            throw e;
        }
        listed = Optional.of(listing.copies());
        listingFailure = Optional.empty();
        known.forEach(made::remove);
        Optional<String> own = bucket.findOwnArchive();
        Set<Repository> repositories =
                Sets.filter(listing.repositories(), one -> own.equals(Optional.of(one.archive())));
        state.checks().stream()
                .map(VolumeState.Check::repository)
                .filter(repository -> !repositories.contains(repository))
                .forEach(state::removeCheck);
        for (Repository repository : repositories) {
            maintain(repository);
        }
        return PERIOD;
    }

    /** A task that uses the repository, or begins meanwhile, finds its copy or fails cleanly. */
    void maintain(Repository repository) throws IOException, InterruptedException {
        // First, so that each of these snapshots is recorded by now, or its task is still active.
        String directory = repository.path() + "/snapshots/";
        var snapshots = new HashSet<>(bucket.files().listBelow(directory).keySet());
        if (state.ownTasks().stream().anyMatch(task -> uses(task, repository.volume()))) {
            return;
        }
        CopyRecords records = bucket.records();
        CopyRecords.Listing listing = records.list(repository.archive(), repository.volume());
        boolean abandoned = isAbandoned(repository, listing);
        Instant now = steps.clock().instant();
        List<Copy> expired =
                abandoned ? listing.copies() : BackupPlan.expired(listing.copies(), retention, now);
        var kept = new ArrayList<Copy>();
        for (Copy copy :
                Iterables.filter(listing.copies(), one -> one.repository().equals(repository))) {
            if (expired.contains(copy)) {
                records.remove(copy);
            } else {
                kept.add(copy);
                snapshots.remove(copy.snapshot());
            }
        }
        for (String snapshot : snapshots) {
            bucket.files().delete(directory + snapshot);
        }
        // A backup may be about to write to the repository of a volume's present holder.
        if (kept.isEmpty() && (abandoned || !isPresent(repository))) {
            records.removeRepository(repository);
        } else {
            checkIfDue(repository, kept, now);
        }
    }

    private static boolean uses(VolumeTask task, String volume) {
        return task.has(volume)
                || task.part()
                        .copy()
                        .filter(copy -> copy.repository().volume().equals(volume))
                        .isPresent();
    }

    private boolean isPresent(Repository repository) throws IOException {
        return repository.keyId().equals(bucket.presentKey().id())
                && steps.inventory()
                        .objects()
                        .find(Inventory.VOLUMES, "", repository.volume())
                        .flatMap(LocalVolumeProtocol::findNode)
                        .filter(node ->
                                steps.inventory().holderOf(node).equals(repository.holder()))
                        .isPresent();
    }

    /** Whether the volume has been gone for the whole retention. It may be undeleted until then. */
    private boolean isAbandoned(Repository repository, CopyRecords.Listing listing)
            throws IOException, InterruptedException {
        Optional<Instant> since = Optional.ofNullable(listing.deleted().get(repository));
        Instant now = steps.clock().instant();
        var volumes = steps.objects().client().resource(PersistentVolume.class);
        if (volumes.find("", repository.volume()).isPresent()) {
            if (since.isPresent()) {
                bucket.records().unmarkDeleted(repository, since.get());
            }
            return false;
        } else if (since.isEmpty()) {
            bucket.records().markDeleted(repository, now);
        }
        return since.filter(time -> time.plus(retention).isBefore(now)).isPresent();
    }

    private void checkIfDue(Repository repository, List<Copy> copies, Instant now)
            throws InterruptedException {
        long day = now.getEpochSecond() / Duration.ofDays(1).toSeconds();
        if (state.findCheck(repository)
                .equals(Optional.of(new VolumeState.Check(repository, day, "")))) {
            return;
        }
        try {
            LocalRestic restic = bucket.restic();
            restic.prune(repository);
            restic.check(repository, copies, (day % CHECK_DAYS + 1) + "/" + CHECK_DAYS);
            state.setCheck(new VolumeState.Check(repository, day, ""));
        } catch (Restic.LockedException _) {
            // A backup has begun meanwhile, or was killed. The next hour tries again.
        } catch (IOException | ConfigException e) {
            state.setCheck(new VolumeState.Check(repository, day, BackgroundLoop.reason(e)));
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
