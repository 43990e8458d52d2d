package io.trireme.node.kubelet.volumecopy;

import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.linux.Commands;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/** Copies volumes as they were at one instant. Their pods are paused for the last changes only. */
record Staging(PodPauses pauses, DiskReserve reserve, Duration pauseMax) {
    private static final Logger log = LoggerFactory.getLogger(Staging.class);

    static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    /** The pods that have mounted the volumes. */
    interface Writers {
        Set<String> podUids() throws IOException;

        /** Runs the last round, which returns its instant, between the pods' hooks. */
        Deadline betweenHooks(Supervised.Work<Deadline> round)
                throws IOException, InterruptedException;
    }

    /**
     * Returns the instant that the copies show.
     *
     * @param work an empty directory on the volumes' file system
     */
    Deadline copy(List<StagedCopy> copies, Path work, Writers writers)
            throws IOException, InterruptedException {
        Path marker = Files.writeString(work.resolve("marker"), "\n");
        // A second round shows how long the changes take, so that no pod is paused in vain.
        if (round(copies, writers, !hasReflinks(marker)).compareTo(pauseMax.dividedBy(4)) > 0) {
            Duration again = round(copies, writers, false);
            if (again.compareTo(pauseMax.multipliedBy(2)) > 0) {
                throw new IOException(
                        "copying the changed files takes %d s, but a pod is paused for at most %d s; XFS and btrfs copy large files at once"
                                .formatted(again.toSeconds(), pauseMax.toSeconds()));
            }
        }
        return writers.betweenHooks(() -> finish(copies, marker, writers));
    }

    /** Returns how long the copying took. */
    private Duration round(List<StagedCopy> copies, Writers writers, boolean takesSpace)
            throws IOException, InterruptedException {
        var surveys = new LinkedHashMap<StagedCopy, StagedCopy.Survey>();
        for (StagedCopy copy : copies) {
            surveys.put(copy, Supervised.run(reserve, copy::survey));
        }
        if (takesSpace) {
            reserve.requireRoom(
                    surveys.values().stream().mapToLong(StagedCopy.Survey::sizeBytes).sum());
        }
        // A write sets the change time as it begins. This waits for those that began earlier.
        pauses.pause(writers.podUids(), pauseMax).close();
        var began = Deadline.now();
        return Supervised.run(
                reserve,
                () -> {
                    for (var survey : surveys.entrySet()) {
                        survey.getKey().approach(survey.getValue());
                    }
                    return began.elapsed();
                });
    }

    private Deadline finish(List<StagedCopy> copies, Path marker, Writers writers)
            throws IOException, InterruptedException {
        Set<String> paused = writers.podUids();
        var instant = Deadline.now();
        try (var pause = pauses.pause(paused, pauseMax)) {
            var _ =
                    Supervised.run(
                            () -> {
                                pause.requireHeld();
                                reserve.require();
                            },
                            () -> {
                                var pausedAt =
                                        Files.getLastModifiedTime(Files.writeString(marker, "\n"));
                                for (StagedCopy copy : copies) {
                                    copy.finish(pausedAt);
                                }
                                return pausedAt;
                            });
            pause.end();
        }
        log.atInfo()
                .addKeyValue("pods", paused.size())
                .addKeyValue("pauseMillis", instant.elapsed().toMillis())
                .log("local volumes staged");
        return instant;
    }

    private static boolean hasReflinks(Path file) throws InterruptedException {
        var command = List.of("cp", "--reflink=always", file.toString(), file + "-reflink");
        return new Commands().execute(command, "", Duration.ofMinutes(1)).exitCode() == 0;
    }
}
