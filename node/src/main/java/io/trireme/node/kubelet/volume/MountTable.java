package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The kernel's list of mounts. Reading it does not touch a mounted file system. */
final class MountTable {
    private MountTable() {}

    static boolean isMountPoint(Path path) throws IOException {
        if (!Files.isDirectory(path.getParent())) {
            return false;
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
            return lines.map(line -> line.split(" ", -1))
                    .anyMatch(fields -> fields.length > 4 && fields[4].equals(escaped));
        }
    }
}
