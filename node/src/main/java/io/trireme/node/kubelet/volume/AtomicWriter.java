package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replaces all files of a volume at once, in the layout that applications watch for:
 *
 * <pre>
 * key    -> ..data/key
 * ..data -> ..2001_02_03_04_05_06.123456789
 * ..2001_02_03_04_05_06.123456789/key
 * </pre>
 *
 * A new version is written to a directory of its own, and one rename of {@code ..data} publishes
 * it. A mount point has to outlive the versions, so a directory that leads to one is real, and its
 * entries are the links: {@code dir/key -> ../..data/dir/key}.
 */
final class AtomicWriter {
    private static final FileName DATA = FileName.of("..data");
    private static final FileName DATA_NEW = FileName.of("..data_tmp");
    private static final int DIRECTORY_MODE = 0755;
    private static final DateTimeFormatter VERSION_NAME =
            DateTimeFormatter.ofPattern("'..'uuuu_MM_dd_HH_mm_ss.nnnnnnnnn", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final Descriptor volume;
    private final Ownership ownership;
    private final Set<List<FileName>> mountParents;

    AtomicWriter(Descriptor volume, Ownership ownership, Set<List<FileName>> mountParents) {
        this.mountParents = mountParents;
        this.volume = volume;
        this.ownership = ownership;
    }

    /**
     * Completes or discards an update that was interrupted, and returns the published files by
     * path; empty if no version was ever published.
     */
    Optional<Map<String, byte[]>> recover() throws IOException {
        Optional<FileName> version = findVersion();
        tidy(version);
        if (version.isEmpty()) {
            return Optional.empty();
        }
        var files = new TreeMap<String, byte[]>();
        read(volume, version.get(), "", files);
        return Optional.of(files);
    }

    private Optional<FileName> findVersion() throws SystemCallException {
        if (volume.findStatus(DATA).isEmpty()) {
            return Optional.empty();
        }
        FileName version = FileName.entry(volume.readLink(DATA).toString());
        return volume.findStatus(version).map(_ -> version);
    }

    private static void read(
            Descriptor parent, FileName name, String prefix, Map<String, byte[]> files)
            throws SystemCallException {
        try (var directory = parent.openDirectory(name)) {
            for (FileName entry : directory.list()) {
                if (directory.status(entry).type() == FileStatus.Type.DIRECTORY) {
                    read(directory, entry, prefix + entry + "/", files);
                } else {
                    files.put(prefix + entry, directory.readFile(entry));
                }
            }
        }
    }

    /** Publishes a new version. Call {@link #recover} first. */
    void publish(Map<String, ProjectedFile> files, Instant now) throws IOException {
        FileName version = unusedVersionName(now);
        try (var directory = volume.ensureDirectory(version, DIRECTORY_MODE)) {
            ownership.applyToDirectory(directory, DIRECTORY_MODE);
            for (var file : files.entrySet()) {
                write(directory, FileName.of(file.getKey()).components(), file.getValue());
            }
        }
        volume.createLink(DATA_NEW, version);
        volume.rename(DATA_NEW, DATA);
        tidy(Optional.of(version));
    }

    private FileName unusedVersionName(Instant now) throws SystemCallException {
        FileName name = FileName.of(VERSION_NAME.format(now));
        return volume.findStatus(name).isEmpty() ? name : unusedVersionName(now.plusNanos(1));
    }

    private void write(Descriptor directory, List<FileName> path, ProjectedFile file)
            throws SystemCallException {
        if (path.size() > 1) {
            try (var below = directory.ensureDirectory(path.getFirst(), DIRECTORY_MODE)) {
                ownership.applyToDirectory(below, DIRECTORY_MODE);
                write(below, path.subList(1, path.size()), file);
            }
            return;
        }
        try (var created = directory.createFile(path.getFirst())) {
            created.write(file.content());
            created.setOwner(FileName.EMPTY, file.user(), ownership.group());
            created.setMode(ownership.fileMode(file.mode()));
        }
    }

    /** Removes other versions, and links this one. */
    private void tidy(Optional<FileName> version) throws IOException {
        for (FileName name : volume.list()) {
            if (name.octets().startsWith("..")
                    && !name.equals(DATA)
                    && !version.equals(Optional.of(name))) {
                TreeRemoval.remove(volume, name);
            }
        }
        if (version.isPresent()) {
            link(volume, List.of(), version.get());
        }
    }

    /**
     * Links the names that the version has in one directory, and removes the links of other names.
     * Ordinary files and directories stay: they are mount points of nested volumes, or were created
     * for a subPath.
     */
    private void link(Descriptor directory, List<FileName> path, FileName version)
            throws SystemCallException {
        var unlinked = new LinkedHashSet<>(list(volume, concat(List.of(version), path)));
        for (FileName name : directory.list()) {
            if (!unlinked.remove(name) && isOwnLink(directory, concat(path, List.of(name)))) {
                directory.unlink(name);
            }
        }
        for (FileName name : unlinked) {
            List<FileName> entry = concat(path, List.of(name));
            if (mountParents.contains(entry)) {
                directory.ensureDirectory(name, DIRECTORY_MODE).close();
            } else {
                directory.createLink(name, target(entry));
            }
            // The volume is sticky, and there protected_symlinks lets everybody follow only the
            // links of the directory's owner. So the link stays root's and only gets the group.
            directory.setOwner(name, Descriptor.UNCHANGED, ownership.group());
        }
        for (FileName name : directory.list()) {
            List<FileName> entry = concat(path, List.of(name));
            if (mountParents.contains(entry) && isDirectory(directory, name)) {
                try (var below = directory.openDirectory(name)) {
                    link(below, entry, version);
                }
            }
        }
    }

    /** Below the top, a mount that propagates to the node can show the links of another volume. */
    private static boolean isOwnLink(Descriptor directory, List<FileName> path)
            throws SystemCallException {
        FileName name = path.getLast();
        return !name.equals(DATA)
                && directory.status(name).type() == FileStatus.Type.SYMLINK
                && (path.size() == 1 || directory.readLink(name).equals(target(path)));
    }

    private static FileName target(List<FileName> path) {
        return new FileName(
                "../".repeat(path.size() - 1)
                        + FileName.join(concat(List.of(DATA), path)).octets());
    }

    /** Empty if the path is not a directory. */
    private static List<FileName> list(Descriptor parent, List<FileName> path)
            throws SystemCallException {
        if (path.isEmpty()) {
            return parent.list();
        }
        if (!isDirectory(parent, path.getFirst())) {
            return List.of();
        }
        try (var directory = parent.openDirectory(path.getFirst())) {
            return list(directory, path.subList(1, path.size()));
        }
    }

    private static boolean isDirectory(Descriptor parent, FileName name)
            throws SystemCallException {
        return parent.findStatus(name)
                .filter(status -> status.type() == FileStatus.Type.DIRECTORY)
                .isPresent();
    }

    private static List<FileName> concat(List<FileName> first, List<FileName> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
