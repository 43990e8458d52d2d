package io.trireme.config.pki;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Replaces a small file atomically and durably. */
public final class DurableFile {
    /** The random number is longer than a time in the name of an operator's own copy. */
    private static final Pattern TEMPORARY =
            Pattern.compile(".+\\.(key|crt|next|pub)\\.[0-9]{15,}\\.new");

    /** A younger temporary file may be that of a process which is still writing. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

    private DurableFile() {}

    /**
     * Writes a file whole or not at all. An existing file keeps its permissions. Root writes on
     * behalf of the file's owner, or the directory's, so that the server can still read it.
     *
     * @param secret whether a new file is readable by its owner only
     */
    public static void write(Path file, byte[] content, boolean secret) throws IOException {
        boolean exists = Files.exists(file);
        Path target = exists ? file.toRealPath() : file.toAbsolutePath();
        Path temporary =
                Files.createTempFile(target.getParent(), target.getFileName() + ".", ".new");
        try {
            Files.write(temporary, content);
            Files.setPosixFilePermissions(
                    temporary,
                    exists
                            ? Files.getPosixFilePermissions(target)
                            : PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--"));
            copyOwner(exists ? target : target.getParent(), temporary);
            Durable.replace(temporary, target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Gives a file that root has created to the owner of another; does nothing for other users. */
    public static void copyOwner(Path model, Path file) throws IOException {
        if (Files.getAttribute(file, "unix:uid").equals(0)) {
            for (String id : List.of("unix:gid", "unix:uid")) {
                Object wanted = Files.getAttribute(model, id);
                if (!wanted.equals(Files.getAttribute(file, id))) {
                    Files.setAttribute(file, id, wanted);
                }
            }
        }
    }

    /**
     * Deletes the copies of keys and certificates that killed writers have left in a directory.
     *
     * @return whether some are too recent, so that the call must be repeated
     */
    public static boolean deleteAbandoned(Path directory, Instant now) throws IOException {
        boolean recent = false;
        try (var files =
                Files.newDirectoryStream(
                        directory,
                        file -> TEMPORARY.matcher(file.getFileName().toString()).matches())) {
            for (Path file : files) {
                try {
                    if (Duration.between(Files.getLastModifiedTime(file).toInstant(), now)
                                    .abs()
                                    .compareTo(ABANDONED_AFTER)
                            < 0) {
                        recent = true;
                    } else {
                        Files.delete(file);
                    }
                } catch (NoSuchFileException _) {
                    // Its writer has finished.
                }
            }
        }
        return recent;
    }
}
