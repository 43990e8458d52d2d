package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kernel's list of mounts. Reading it does not touch a mounted file system. */
final class MountTable {
    static final Pattern RELABEL =
            Pattern.compile("(\\S+ ){5}rw.* - (?!nfs)\\S+ \\S* rw\\S*,seclabel(,.*)?");

    private MountTable() {}

    static boolean isMountPoint(Path path) throws IOException {
        return findLine(path).isPresent();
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
            return lines.filter(
                            line ->
                                    Stream.of(line.split(" ", -1))
                                            .skip(4)
                                            .limit(1)
                                            .anyMatch(escaped::equals))
                    .findFirst();
        }
    }
}
