package io.trireme.deploy.command;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a command works, and whether there is room for it.
 *
 * @param neededBytes what it takes at least
 * @param freeBytes what this user may still write there
 */
record WorkDirectory(Path folder, long neededBytes, long freeBytes) {
    /** A sentence with a way out, if the work could not end well. */
    Optional<String> shortage() {
        return freeBytes >= neededBytes
                ? Optional.empty()
                : Optional.of(
                        "not enough free space in %s: %d bytes are needed, %d are free; name a directory on another disk with --work"
                                .formatted(folder, neededBytes, freeBytes));
    }
}
