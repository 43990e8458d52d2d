package io.trireme.node.kubelet.volumecopy;

import io.trireme.common.io.Durable;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Assignment;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Result;
import io.trireme.node.linux.Commands;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Carries out assignments. Each can be repeated after an interruption at any point. */
record VolumeActions(
        LocalVolumeDirectories volumes,
        RunningPods pods,
        BackupHooks hooks,
        Staging staging,
        Repositories repositories,
        VolumeTransfer transfer) {
    /** A link in the work directory to the attempt that has completed its data. */
    private static final String COMPLETE = "complete";

    /** Returns the source of the result, which is asked again for each attempt to report it. */
    Supplier<Result> perform(Assignment assignment) throws IOException, InterruptedException {
        String volume = assignment.volume().name();
        switch (assignment.action()) {
            case WAIT, SEND -> {}
            case BACK_UP -> {
                return backUp(assignment);
            }
            case DOWNLOAD_IF_MISSING -> {
                if (volumes.names().contains(volume)) {
                    return () -> Result.of(assignment, "", true);
                }
                download(assignment);
            }
            case DOWNLOAD -> download(assignment);
            case RECEIVE -> {
                Path attempt = newAttempt(assignment);
                Path data = Files.createDirectory(attempt.resolve(VolumeWork.DATA));
                var _ = Supervised.run(staging.reserve(), () -> transfer.receive(assignment, data));
                complete(attempt);
            }
            case SWAP -> swap(assignment);
            case SET_ASIDE -> volumes.setAside(volume);
        }
        return () -> Result.of(assignment, "", false);
    }

    /** The programs of a killed agent may still write to an earlier attempt's directory. */
    private Path newAttempt(Assignment assignment) throws IOException {
        volumes.removeWork(assignment.task());
        return Files.createTempDirectory(volumes.createWork(assignment.task()), "attempt-");
    }

    private Supplier<Result> backUp(Assignment assignment)
            throws IOException, InterruptedException {
        if (!pods.awaitSynced(Duration.ofMinutes(2))) {
            throw new IOException("the kubelet does not know its pods yet");
        }
        Path attempt = newAttempt(assignment);
        var copies = new ArrayList<StagedCopy>();
        for (VolumeWork.Volume volume : assignment.volumes()) {
            Path original = volumes.require(volume.name());
            Path parent = Files.createDirectory(attempt.resolve(volume.name()));
            copies.add(new StagedCopy(original, parent.resolve(VolumeWork.DATA)));
        }
        Deadline instant = staging.copy(copies, attempt, new PodsOf(this, assignment));
        var snapshots = new TreeMap<String, VolumeWork.Snapshot>();
        for (VolumeWork.Volume volume : assignment.volumes()) {
            snapshots.put(
                    volume.name(),
                    repositories.upload(volume, attempt.resolve(volume.name()), staging.reserve()));
        }
        return () ->
                new Result(
                        assignment.task(),
                        assignment.action(),
                        "",
                        false,
                        snapshots,
                        instant.elapsed().toMillis());
    }

    private record PodsOf(VolumeActions actions, Assignment backup) implements Staging.Writers {
        @Override
        public Set<String> podUids() throws IOException {
            var uids = new TreeSet<String>();
            for (VolumeWork.Volume volume : backup.volumes()) {
                uids.addAll(actions.volumes.podUids(volume.name()));
            }
            return uids;
        }

        @Override
        public Deadline betweenHooks(Supervised.Work<Deadline> round)
                throws IOException, InterruptedException {
            Set<String> uids = podUids();
            return actions.hooks.around(
                    actions.pods.pods().stream()
                            .filter(pod -> uids.contains(pod.getMetadata().getUid()))
                            .toList(),
                    round);
        }
    }

    private void download(Assignment assignment) throws IOException, InterruptedException {
        Path attempt = newAttempt(assignment);
        repositories.download(assignment.volume(), attempt, staging.reserve());
        if (!Files.isDirectory(attempt.resolve(VolumeWork.DATA), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the snapshot is not the copy of a volume");
        }
        complete(attempt);
    }

    private static void complete(Path attempt) throws IOException, InterruptedException {
        new Commands()
                .run(List.of("sync", "--file-system", attempt.toString()), "", Duration.ofHours(1));
        Files.createSymbolicLink(attempt.resolveSibling(COMPLETE), attempt.getFileName());
        Durable.sync(attempt.getParent());
    }

    private void swap(Assignment assignment) throws IOException, InterruptedException {
        Path attempt = volumes.createWork(assignment.task()).resolve(COMPLETE);
        if (!Files.isDirectory(attempt)) {
            throw new IOException("the node has lost the new data");
        }
        Path data = attempt.resolve(VolumeWork.DATA);
        // Otherwise an earlier attempt has moved it.
        if (Files.exists(data)) {
            String volume = assignment.volume().name();
            volumes.setAside(volume);
            Files.move(data, volumes.directory().resolve(volume), StandardCopyOption.ATOMIC_MOVE);
        }
        Durable.sync(volumes.directory());
    }
}
