package io.trireme.chaostests.machines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Folders with all that is in them. */
public final class FileTree {
    private FileTree() {}

    /**
     * Deletes a folder that nobody writes to any more; nothing if it is not there. Synchronized,
     * since an {@link ExitHook} may delete the same folder.
     */
    public static synchronized void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        List<Path> files;
        try (var walk = Files.walk(root)) {
            files = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
