package io.trireme.deploy.pki;

import io.trireme.api.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Replaces a small file atomically and durably. */
public final class DurableFile {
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
}
