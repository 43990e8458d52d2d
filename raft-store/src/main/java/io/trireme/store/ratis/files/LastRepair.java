package io.trireme.store.ratis.files;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * The time of a member's last self-repair. It is also kept beside the data directory, so that the
 * rate limit holds for a directory that is wiped repeatedly.
 */
public final class LastRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LastRepair.class);

    private LastRepair() {}

    public static Optional<Instant> find(DataFolder folder) {
        return folder.record().repair().map(RepairRecord::started).or(() -> read(file(folder)));
    }

    /** A parent directory that is not writable does not prevent a repair. */
    public static void write(DataFolder folder, Instant started) {
        try {
            Files.writeString(file(folder), started + "\n");
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("cannot record the repair beside the data directory");
        }
    }

    private static Optional<Instant> read(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(Instant.parse(Files.readString(file).strip()))
                    : Optional.empty();
        } catch (IOException | DateTimeParseException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("cannot read the time of the last repair");
            return Optional.empty();
        }
    }

    private static Path file(DataFolder folder) {
        return Path.of(folder.file("").toAbsolutePath().normalize() + ".last-repair");
    }
}
