package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kernel's list of mounts. Reading it does not touch a mounted file system. */
final class MountTable {
    static final Pattern RELABEL =
            Pattern.compile("(\\S+ ){5}rw.* - (?!nfs)\\S+ \\S* rw\\S*,seclabel(,.*)?");

    private static final Pattern WRITABLE_DISK =
            Pattern.compile(
                    "\\S+ \\S+ (?<number>\\S+) / .* - (?!fuse[. ])\\S+ (?<source>/dev/\\S+) rw(,.*)?");

    private MountTable() {}

    /** The kernel's name of the block device whose whole, writable file system is mounted here. */
    static Optional<String> findDisk(Path path) throws IOException {
        var mount = WRITABLE_DISK.matcher(findLine(path).orElse(""));
        if (!mount.matches()) {
            return Optional.empty();
        }
        // Btrfs has no device number here.
        String number = mount.group("number");
        Path device =
                Path.of(
                        number.startsWith("0:")
                                ? mount.group("source")
                                : "/sys/dev/block/" + number);
        return Files.exists(device)
                ? Optional.of(device.toRealPath().getFileName().toString())
                : Optional.empty();
    }

    static boolean isMountPoint(Path path) throws IOException {
        return findLine(path).isPresent();
    }

    /**
     * The path if it is a mount point, or else its entries that are. Ceph's driver stages in a
     * subdirectory.
     */
    static List<Path> below(Path directory) throws IOException {
        if (isMountPoint(directory)) {
            return List.of(directory);
        }
        var mounts = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (isMountPoint(entry)) {
                    mounts.add(entry);
                }
            }
        } catch (NoSuchFileException _) {
            return List.of();
        }
        return mounts;
    }

    /** Whether this is the mount point of a writable local file system with SELinux labels. */
    static boolean canRelabel(Path path) throws IOException {
        return findLine(path).filter(RELABEL.asMatchPredicate()).isPresent();
    }

    private static Optional<String> findLine(Path path) throws IOException {
        if (!Files.isDirectory(path.getParent())) {
            return Optional.empty();
        }
        String escaped =
                FileName.of(path.getParent().toRealPath().resolve(path.getFileName()).toString())
                        .octets()
                        .replace("\\", "\\134")
                        .replace(" ", "\\040")
                        .replace("\t", "\\011")
                        .replace("\n", "\\012");
        try (var lines =
                Files.lines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line ->
                            Stream.of(line.split(" ", -1))
                                    .skip(4)
                                    .limit(1)
                                    .anyMatch(escaped::equals))
                    .findFirst();
        }
    }
}
