package io.trireme.node.kubelet.volume;

import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.node.kubelet.stats.FileSystems;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directories of deleted local volumes, which are kept so that {@code trireme undelete} can
 * bring them back. The state is in their names, {@code .deleted-SECONDS-VOLUME}, and each step is
 * one rename, so neither a crash nor a concurrent purge restores part of a volume.
 */
final class DeletedVolumes {
    private static final Logger log = LoggerFactory.getLogger(DeletedVolumes.class);

    private static final Pattern NAME = Pattern.compile("\\.deleted-([0-9]{1,12})-(pvc-.+)");

    /** The time in the name of a directory whose purge has begun. */
    private static final Instant PURGING = Instant.EPOCH;

    /** Both are above the default eviction thresholds, so deleted data goes before pods do. */
    private static final double BYTES_FREE_MIN = 0.2;

    private static final double INODES_FREE_MIN = 0.1;

    private record Entry(Instant deleted, String volume) {
        FileName name() {
            return FileName.entry(".deleted-" + deleted.getEpochSecond() + "-" + volume);
        }
    }

    private final Path directory;
    private final Duration retention;
    private final InstantSource clock;

    DeletedVolumes(Path directory, Duration retention, InstantSource clock) {
        this.directory = directory;
        this.retention = retention;
        this.clock = clock;
    }

    /** Takes a volume's directory out of use, if it exists. */
    void add(String volume) throws IOException {
        FileName name = FileName.entry(volume);
        if (Files.notExists(directory)) {
            return;
        }
        try (var parent = open()) {
            if (retention.isZero() || MountTable.isMountPoint(directory.resolve(volume))) {
                // A mount point cannot be renamed. Detaching it deletes none of its data.
                TreeRemoval.remove(parent, name);
            } else if (parent.findStatus(name).isPresent()) {
                parent.rename(name, new Entry(clock.instant(), volume).name());
            }
            parent.sync();
        }
    }

    /** Puts a volume's directory back, unless it is in place. */
    void restore(String volume) throws IOException {
        if (Files.exists(directory.resolve(volume))) {
            return;
        }
        Entry entry =
                kept().stream()
                        .filter(one -> one.volume().equals(volume))
                        .findFirst()
                        .orElseThrow(() -> new IOException("the node no longer has the data"));
        try (var parent = open()) {
            parent.rename(entry.name(), FileName.entry(volume));
            parent.sync();
        }
    }

    /** Returns when each volume will be purged at the latest, the last deleted one first. */
    Map<String, String> expiries() throws IOException {
        var expiries = new LinkedHashMap<String, String>();
        for (Entry entry : kept()) {
            expiries.putIfAbsent(entry.volume(), entry.deleted().plus(retention).toString());
        }
        return expiries;
    }

    /**
     * Purges the oldest directory if it has expired or the disk is short; returns whether. One that
     * cannot be removed does not hold up the others.
     *
     * @param early whether a short disk counts
     */
    boolean purgeOldest(boolean early) throws IOException {
        Optional<IOException> failure = Optional.empty();
        for (Entry entry : entries().reversed()) {
            try {
                if (purgeIfDue(entry, early)) {
                    return true;
                }
                break;
            } catch (IOException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return false;
    }

    private boolean purgeIfDue(Entry entry, boolean early) throws IOException {
        boolean expired =
                entry.deleted().equals(PURGING)
                        || !entry.deleted().plus(retention).isAfter(clock.instant());
        if (!expired && !(early && isDiskShort())) {
            return false;
        }
        FileName purging = new Entry(PURGING, entry.volume()).name();
        try (var parent = open()) {
            parent.rename(entry.name(), purging);
            parent.sync();
            TreeRemoval.remove(parent, purging);
        }
        log.atInfo()
                .addKeyValue("volume", entry.volume())
                .addKeyValue("reason", expired ? "expired" : "low disk space")
                .log("deleted local volume purged");
        return true;
    }

    boolean isEmpty() throws IOException {
        return entries().isEmpty();
    }

    private boolean isDiskShort() {
        return FileSystems.find(directory, clock.instant())
                .filter(disk ->
                        disk.availableBytes() < BYTES_FREE_MIN * disk.capacityBytes()
                                || disk.inodesFree() < INODES_FREE_MIN * disk.inodes())
                .isPresent();
    }

    private List<Entry> kept() throws IOException {
        return entries().stream().filter(entry -> !entry.deleted().equals(PURGING)).toList();
    }

    /** Newest first. */
    private List<Entry> entries() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.flatMap(file -> parse(file.getFileName().toString()).stream())
                    .sorted(Comparator.comparing(Entry::deleted).reversed())
                    .toList();
        }
    }

    private static Optional<Entry> parse(String name) {
        var parts = NAME.matcher(name);
        return parts.matches() && LocalVolumeProtocol.isVolumeName(parts.group(2))
                ? Optional.of(
                        new Entry(
                                Instant.ofEpochSecond(Long.parseLong(parts.group(1))),
                                parts.group(2)))
                : Optional.empty();
    }

    private Descriptor open() throws IOException {
        try (var root = Descriptor.openTrusted(FileName.of(directory.toString()))) {
            return root.openDirectory(FileName.CURRENT);
        }
    }
}
