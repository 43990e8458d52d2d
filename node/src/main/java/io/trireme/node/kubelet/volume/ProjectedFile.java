package io.trireme.node.kubelet.volume;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A file of a ConfigMap, Secret, downward API or projected volume.
 *
 * @param user its owner, or {@link Descriptor#UNCHANGED}
 */
@SuppressWarnings("ArrayRecordComponent") // Files are never compared as records.
record ProjectedFile(byte[] content, int mode, int user) {
    /** Returns a file's path in its one canonical form, and rejects one that leaves the volume. */
    static String canonicalPath(String path) {
        List<FileName> names = FileName.of(path).components();
        String problem = "";
        if (names.isEmpty()) {
            problem = "must not be empty";
        } else if (path.startsWith("/")) {
            problem = "must be relative path";
        } else if (names.contains(FileName.PARENT)) {
            problem = "must not contain '..'";
        } else if (names.getFirst().octets().startsWith("..")) {
            problem = "must not start with '..'";
        }
        if (!problem.isEmpty()) {
            throw new VolumeException("invalid path: " + problem + ": " + path);
        }
        return names.stream().map(FileName::toString).collect(Collectors.joining("/"));
    }
}
