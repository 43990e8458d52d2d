package io.trireme.config.pki;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;

/** Folders for keys, Secrets and what else no other user of the machine may read. */
public final class PrivateFolder {
    private PrivateFolder() {}

    /** Makes the folder and those it lies in, so far as they are missing, for this user alone. */
    public static void make(Path folder) throws IOException {
        Durable.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Deletes the folder and all that is in it. */
    public static void delete(Path folder) throws IOException {
        List<Path> files;
        try (var walk = Files.walk(folder)) {
            files = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.delete(file);
        }
    }
}
