package io.trireme.store.ratis.log;

import io.trireme.common.io.Durable;
import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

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
        DataFolder.list(directory).stream()
                .sorted(Comparator.reverseOrder())
                .skip(KEPT - 1)
                .forEach(DataFolder::deleteTree);
        Path file = Files.write(directory.resolve("entry-%019d".formatted(index)), tail);
        DataFolder.syncTree(directory);
        Durable.sync(group);
        return file;
    }

    /** Deletes them durably, since they may hold Secrets. */
    public static void erase(Path group) throws IOException {
        DataFolder.deleteTree(group.resolve(DIRECTORY));
        Durable.sync(group);
    }
}
