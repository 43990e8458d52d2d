package io.trireme.store.ratis.log;

import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The bytes that recovery last dropped from the log, kept for inspection. Nothing reads them. */
public final class TornTails {
    private static final String DIRECTORY = "torn";
    private static final int KEPT = 4;

    private TornTails() {}

    /**
     * @param index of the first dropped entry
     * @return the file, which is durable
     */
    static Path keep(Path group, long index, byte[] tail) throws IOException {
        Path directory = Files.createDirectories(group.resolve(DIRECTORY));
        try (Stream<Path> files = Files.list(directory)) {
            for (Path old : files.sorted(Comparator.reverseOrder()).skip(KEPT - 1).toList()) {
                Files.delete(old);
            }
        }
        Path file = Files.write(directory.resolve("entry-%019d".formatted(index)), tail);
        DataFolder.syncTree(directory);
        DataFolder.sync(group);
        return file;
    }

    /** Deletes them durably, since they may hold Secrets. */
    public static void erase(Path group) throws IOException {
        DataFolder.deleteTree(group.resolve(DIRECTORY));
        DataFolder.sync(group);
    }
}
