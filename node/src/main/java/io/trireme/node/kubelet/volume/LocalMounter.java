package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.stats.DirectoryWalk;
import io.trireme.node.kubelet.stats.FileSystems;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A {@code local} PersistentVolume: a directory, a device with a file system, or a raw device. */
record LocalMounter(PodVolume use, BoundClaim bound) implements Mounter {
    static final String PLUGIN = "local-volume";
    private static final Duration CREATION_WAIT = Duration.ofSeconds(5);

    /** Returns the mount points that pods on this node have for a volume. */
    static List<Path> mountPoints(Path podsDirectory, String volume) throws IOException {
        if (!Files.isDirectory(podsDirectory)) {
            return List.of();
        }
        String relative = String.join("/", PodDirectory.volumes(PLUGIN)) + "/" + volume;
        try (var pods = Files.list(podsDirectory)) {
            return pods.map(pod -> pod.resolve(relative)).filter(Files::exists).toList();
        }
    }

    @Override
    public Path mount() throws IOException, InterruptedException {
        if (bound.volume()
                .getMetadata()
                .getAnnotations()
                .containsKey(LocalVolumeProtocol.FILLING)) {
            throw new VolumeException.Filling();
        }
        Path source = Path.of("/").resolve(bound.volume().getSpec().getLocal().getPath());
        FileStatus.Type type = awaitType(source);
        if (bound.isBlock()) {
            if (type != FileStatus.Type.BLOCK_DEVICE) {
                throw new VolumeException("path \"" + source + "\" is not a block device");
            }
            return source.toRealPath();
        }
        Path target = MountProgram.prepareTarget(use.directory(), PLUGIN, bound.volumeName());
        if (!MountTable.isMountPoint(target)) {
            // A reboot leaves the marker without its mount.
            Files.deleteIfExists(readyMarker(target));
            switch (type) {
                case DIRECTORY -> bindDirectory(source, target);
                case BLOCK_DEVICE -> mountDevice(source, target);
                default ->
                        throw new VolumeException(
                                "path \""
                                        + source
                                        + "\" is neither a directory nor a block device");
            }
        }
        if (Files.notExists(readyMarker(target))) {
            Blocking.run(() -> applyFsGroup(target));
            Files.createFile(readyMarker(target));
        }
        return target;
    }

    /** As in Kubernetes, a volume that a user has made shows its whole file system. */
    @Override
    public Optional<FsStats> findUsage(Path mounted) throws IOException, InterruptedException {
        Instant now = use.context().clock().instant();
        if (LocalVolumeProtocol.findNode(ObjectCodec.toTree(bound.volume())).isEmpty()) {
            return bound.isBlock()
                    ? Optional.empty()
                    : Blocking.read(() -> FileSystems.find(mounted, now));
        }
        // It may have been expanded.
        long sizeBytes =
                use.context()
                        .client()
                        .resource(PersistentVolume.class)
                        .findCached("", bound.volumeName())
                        .orElse(bound.volume())
                        .getSpec()
                        .getCapacity()
                        .get("storage")
                        .getNumericalAmount()
                        .longValue();
        return Blocking.read(() -> DirectoryWalk.measure(mounted, now))
                .map(usage -> usage.withCapacity(sizeBytes));
    }

    /** A new volume can be bound a moment before this node has created its directory. */
    private FileStatus.Type awaitType(Path source) throws IOException, InterruptedException {
        var annotations = bound.volume().getMetadata().getAnnotations();
        var deadline =
                Deadline.in(
                        annotations.containsKey(LocalVolumeProtocol.CREATING)
                                        || annotations.containsKey(LocalVolumeProtocol.RESTORING)
                                ? CREATION_WAIT
                                : Duration.ZERO);
        while (true) {
            var type =
                    Blocking.read(
                            () -> HostPaths.findType(FileName.of(source.toString()).components()));
            if (type.isPresent()) {
                return type.get();
            }
            if (deadline.passed()) {
                throw new VolumeException("path \"" + source + "\" does not exist");
            }
            deadline.sleep(Duration.ofMillis(50));
        }
    }

    /** Exists once the fsGroup is applied, so that an agent's restart changes no file of a pod. */
    private static Path readyMarker(Path target) {
        return target.resolveSibling("." + target.getFileName());
    }

    /** The mounts below the directory are no part of the volume. */
    private void bindDirectory(Path source, Path target) throws InterruptedException {
        var options = new ArrayList<>(List.of("bind"));
        options.addAll(bound.mountOptions());
        if (use.readOnly()) {
            options.add("ro");
        }
        MountProgram.run(MountProgram.command("", options, source.toString(), target));
    }

    /** Pods share the device's superblock, so only their containers' mounts are read-only. */
    private void mountDevice(Path device, Path target) throws InterruptedException {
        String type = requireNonNullElse(bound.volume().getSpec().getLocal().getFsType(), "");
        try {
            MountProgram.run(
                    MountProgram.command(type, bound.mountOptions(), device.toString(), target));
        } catch (VolumeException e) {
            throw new VolumeException(
                    e.getMessage() + " (the device needs a file system; the kubelet creates none)",
                    e);
        }
    }

    /** As in Kubernetes, a volume that another pod uses keeps its group. */
    private void applyFsGroup(Path target) throws IOException {
        Optional<FsGroup> wanted = FsGroup.of(use.pod());
        if (wanted.isEmpty() || use.readOnly()) {
            return;
        }
        boolean shared = false;
        for (Path other : mountPoints(use.directory().podsDirectory(), bound.volumeName())) {
            shared |= Files.exists(readyMarker(other)) && MountTable.isMountPoint(other);
        }
        if (!shared) {
            wanted.get().apply(target);
        } else if (FsGroup.groupOf(target) != wanted.get().group()) {
            use.context()
                    .events()
                    .warning(
                            use.pod(),
                            "AlreadyMountedVolume",
                            "The requested fsGroup is %d, but the volume %s has GID %d. The volume may not be shareable."
                                    .formatted(
                                            wanted.get().group(),
                                            bound.volumeName(),
                                            FsGroup.groupOf(target)));
        }
    }
}
