package io.trireme.protection.archive;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The record of how an archive began. Its file is not sealed, so that a listing needs no key.
 *
 * @param restored whether the cluster was restored or recovered from another
 * @param fork why the cluster could not continue its former archive; empty if it had none
 * @param predecessors the directories that this archive succeeds, each with the last revision that
 *     it had at that time
 */
record Origin(
        Instant time,
        String server,
        boolean restored,
        String fork,
        SortedMap<String, Long> predecessors) {
    static final String FILE_NAME = "origin";

    private static final int BYTES_MAX = 1 << 20;

    Origin {
        Objects.requireNonNull(time, "time");
        Objects.requireNonNull(server, "server");
        Objects.requireNonNull(fork, "fork");
        predecessors = Collections.unmodifiableSortedMap(new TreeMap<>(Map.copyOf(predecessors)));
    }

    /** Empty if the file is damaged or missing, as in an archive of release 0.3.0. */
    static Optional<Origin> find(Storage storage) throws IOException {
        try (InputStream in = storage.read(FILE_NAME)) {
            return parse(in.readNBytes(BYTES_MAX));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    static Optional<Origin> parse(byte[] json) {
        try {
            return Optional.ofNullable(JsonMapper.shared().readValue(json, Origin.class));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    byte[] encode() {
        return JsonMapper.shared().writeValueAsBytes(this);
    }

    String describe() {
        return "begun by %s at %s%s"
                .formatted(
                        server,
                        time.truncatedTo(ChronoUnit.SECONDS),
                        !fork.isEmpty()
                                ? " because " + fork
                                : restored ? " after a restore or recovery" : "");
    }

    /**
     * The warning of a recent fork. One that a wrong clock has dated in the future has no known
     * age, so it is reported for a day after each start.
     */
    Optional<String> findWarning(String archive, Instant now, Duration uptime) {
        boolean recent =
                ArchiveStatus.isRecent(time, now)
                        || (time.isAfter(now) && uptime.compareTo(ArchiveStatus.RECENT) < 0);
        return fork.isEmpty() || !recent
                ? Optional.empty()
                : Optional.of(
                        "%s is a new one, %s. The former archive is kept, and may have writes that the cluster has lost; see `trireme backup list`"
                                .formatted(archive, describe()));
    }
}
