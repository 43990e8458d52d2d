package io.trireme.protection.volume;

import java.time.Instant;

/**
 * A good copy of a volume.
 *
 * @param time the instant that it shows, in whole milliseconds
 * @param snapshot its id in the repository
 * @param sizeBytes of its files
 */
public record Copy(Repository repository, Instant time, String snapshot, long sizeBytes) {
    /** The id as restic shows it. */
    public String shortId() {
        return snapshot.substring(0, 8);
    }
}
