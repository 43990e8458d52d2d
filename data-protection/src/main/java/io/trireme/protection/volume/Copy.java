package io.trireme.protection.volume;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import java.time.Instant;
import java.util.Comparator;

/**
 * A good copy of a volume.
 *
 * @param time the instant that it shows, in whole milliseconds
 * @param snapshot its id in the repository
 * @param sizeBytes of its files
 * @param number grows with each copy of the volume, whatever the clocks do; 0 until it is recorded
 */
public record Copy(
        Repository repository,
        Instant time,
        String snapshot,
        long sizeBytes,
        @JsonSetter(nulls = Nulls.AS_EMPTY) long number) {
    static final Comparator<Copy> OLDEST_FIRST =
            Comparator.comparingLong(Copy::number).thenComparing(Copy::time);

    public Copy(Repository repository, Instant time, String snapshot, long sizeBytes) {
        this(repository, time, snapshot, sizeBytes, 0);
    }

    /** The id as restic shows it. */
    public String shortId() {
        return snapshot.substring(0, 8);
    }
}
