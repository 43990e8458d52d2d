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
import java.util.TreeMap;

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
 * it.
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

    AtomicWriter(Descriptor volume, Ownership ownership) {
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

    /**
     * Links the version's top-level names, and removes other links and versions. Ordinary files and
     * directories stay: they are mount points of nested volumes, or were created for a subPath.
     */
    private void tidy(Optional<FileName> version) throws IOException {
        var unlinked = new LinkedHashSet<FileName>();
        if (version.isPresent()) {
            try (var directory = volume.openDirectory(version.get())) {
                unlinked.addAll(directory.list());
            }
        }
        for (FileName name : volume.list()) {
            if (unlinked.remove(name) || name.equals(DATA) || version.equals(Optional.of(name))) {
                continue;
            }
            if (name.octets().startsWith("..")
                    || volume.status(name).type() == FileStatus.Type.SYMLINK) {
                TreeRemoval.remove(volume, name);
            }
        }
        for (FileName name : unlinked) {
            volume.createLink(name, new FileName(DATA.octets() + "/" + name.octets()));
            // The volume is sticky, and there protected_symlinks lets everybody follow only the
            // links of the directory's owner. So the link stays root's and only gets the group.
            volume.setOwner(name, Descriptor.UNCHANGED, ownership.group());
        }
    }
}
