package io.trireme.node.kubelet.volume;

import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * The release of one fenced pod's network volumes. A disk's file system writes by itself, so it
 * must be gone from the kernel. A raw device or a network file system writes nothing more for a
 * dead pod once its cache is flushed.
 */
record Unstaging(String podUid, PodDirectory directory, CsiVolumes csi, VolumeFence fence) {

    private static final Logger log = LoggerFactory.getLogger(Unstaging.class);

    /** For all drivers of a guarded pod. The rest of the watchdog's timeout is for the unmount. */
    private static final Duration DRIVER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Records the disks, and flushes a guarded pod's other volumes. It must precede every unmount.
     */
    private void prepare() throws IOException {
        Optional<Path> file = fence.findDiskFile(podUid);
        if (file.isEmpty()) {
            return;
        }
        var disks = new TreeSet<String>();
        for (Path path : paths()) {
            Optional<String> disk = MountTable.findDisk(path);
            disk.ifPresent(disks::add);
            if (disk.isEmpty() && fence.isGuarded(podUid)) {
                flush(path);
            }
        }
        new MountedDisks(file.get()).add(disks);
    }

    Staging run() throws IOException, InterruptedException {
        boolean guarded = fence.isGuarded(podUid);
        Blocking.run(this::prepare);
        Blocking.run(directory::removeSubPaths);
        Staging reached = Staging.UNSTAGED;
        var drivers = Deadline.in(DRIVER_TIMEOUT);
        for (CsiRecord record : csi.records(podUid)) {
            if (guarded && !hasMounts(record)) {
                // The driver can finish when the watchdog has stopped.
                reached = Staging.UNMOUNTED;
            } else if (guarded && !tryRelease(record, drivers)) {
                // Another pod's call may hold the volume's lock, so wait for it only if needed.
                if (hasMounts(record)) {
                    csi.unmount(podUid, record);
                }
                reached = Staging.UNMOUNTED;
            } else if (!guarded && !record.inline()) {
                // Unpublishing may delete an inline volume's data, which only a guard is worth.
                csi.release(podUid, record);
            }
        }
        for (Path export : directory.nfsMountPoints()) {
            Blocking.run(() -> Mounts.unmountAll(export));
        }
        if (guarded != fence.isGuarded(podUid)) {
            throw new VolumeException("the pod's guard has changed meanwhile");
        }
        Optional<Path> file = fence.findDiskFile(podUid);
        if (guarded && file.isPresent()) {
            Blocking.run(new MountedDisks(file.get())::requireReleased);
        }
        return reached;
    }

    /**
     * Has the drivers release the volumes of a pod that has ended, and cancels their calls on
     * request.
     */
    void tearDown(BooleanSupplier canceled) throws IOException, InterruptedException {
        Blocking.run(this::prepare);
        Blocking.run(directory::removeSubPaths);
        try (var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            var release =
                    thread.submit(() -> {
                        csi.release(podUid);
                        return true;
                    });
            thread.shutdown();
            try {
                while (!thread.awaitTermination(100, TimeUnit.MILLISECONDS)) {
                    if (canceled.getAsBoolean()) {
                        throw new VolumeException("the fence has taken over the unmount");
                    }
                }
                var _ = release.get();
            } catch (ExecutionException e) {
                throw new VolumeException(e.getCause().getMessage(), e);
            } finally {
                release.cancel(true);
            }
        }
    }

    /** Whether a network volume is mounted, or may be at any moment. */
    boolean hasMounts() throws IOException {
        for (CsiRecord record : csi.records(podUid)) {
            if (csi.mayBeMounting(podUid, record)) {
                return true;
            }
        }
        return !paths().isEmpty();
    }

    private boolean hasMounts(CsiRecord record) throws IOException {
        return csi.mayBeMounting(podUid, record) || !paths(record).isEmpty();
    }

    /** Returns false if the driver fails or hangs, as it may in a shutdown or without the API. */
    private boolean tryRelease(CsiRecord record, Deadline deadline) throws InterruptedException {
        Callable<Boolean> release =
                () -> {
                    csi.release(podUid, record);
                    return true;
                };
        try (var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            return thread.invokeAny(
                    List.of(release), deadline.left().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.atWarn()
                    .addKeyValue("volume", record.name())
                    .addKeyValue("reason", Objects.requireNonNullElse(e.getCause(), e).toString())
                    .log("the driver did not unstage a volume; unmounting it directly");
            return false;
        }
    }

    Optional<String> findSharedDisk() throws IOException {
        for (CsiRecord record : csi.records(podUid)) {
            if (csi.users(record.id()).keySet().stream()
                    .anyMatch(user -> fence.findDiskFile(user).isEmpty())) {
                for (Path path : paths(record)) {
                    if (record.block() || MountTable.findDisk(path).isPresent()) {
                        return Optional.of(record.name());
                    }
                }
            }
        }
        return Optional.empty();
    }

    private List<Path> paths() throws IOException {
        var paths = new ArrayList<Path>();
        for (Path export : directory.nfsMountPoints()) {
            paths.addAll(MountTable.below(export));
        }
        for (CsiRecord record : csi.records(podUid)) {
            paths.addAll(paths(record));
        }
        return paths;
    }

    private List<Path> paths(CsiRecord record) throws IOException {
        var paths = new ArrayList<>(MountTable.below(csi.onNode(record.staging())));
        Path target = csi.onNode(record.target(podUid));
        if (MountTable.isMountPoint(target)
                || (record.block() && Files.exists(target) && !Files.isRegularFile(target))) {
            paths.add(target);
        }
        return paths;
    }

    /** Root may be unable to open an NFS export, so a failure falls back on sync(2). */
    private static void flush(Path path) throws SystemCallException {
        try {
            Descriptor.flush(FileName.of(path.toString()));
        } catch (SystemCallException e) {
            log.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot flush a volume; flushing all file systems");
            Libc.call("sync", path);
        }
    }
}
