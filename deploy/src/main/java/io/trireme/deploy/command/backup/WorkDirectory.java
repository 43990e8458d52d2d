package io.trireme.deploy.command.backup;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A command's work directory and its free space.
 *
 * @param neededBytes the minimum space that the command needs
 * @param freeBytes the space available to this user
 */
record WorkDirectory(Path folder, long neededBytes, long freeBytes) {
    /** An error message with a remedy, if there is too little free space. */
    Optional<String> shortage() {
        return freeBytes >= neededBytes
                ? Optional.empty()
                : Optional.of(
                        "not enough free space in %s: %d bytes are needed, %d are free; name a directory on another disk with --work"
                                .formatted(folder, neededBytes, freeBytes));
    }
}
