package io.trireme.deploy.archive;

import io.trireme.deploy.backup.RestorePoint;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.deploy.pki.RecoveryKeys;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The writer of a server's keys and settings into its archive. The follower calls it under its lock
 * before it writes changes, so no change is in the files before its keys. Any thread may read its
 * state.
 */
final class Sealer {
    private static final Logger log = LoggerFactory.getLogger(Sealer.class);

    private final ServerConfig config;
    private final LocalArchive files;
    private final InstantSource clock;

    /** The first revision that the sealed files are not known to serve. */
    private long unchecked;

    private Optional<ArchiveFile> sealed = Optional.empty();
    private volatile Optional<RecoveryKey> key = Optional.empty();
    private volatile String problem = "";
    private final Set<RecoveryKey> used = ConcurrentHashMap.newKeySet();

    Sealer(ServerConfig config, LocalArchive files, InstantSource clock) {
        this.config = config;
        this.files = files;
        this.clock = clock;
    }

    /** The recovery key of the newest secrets; a cluster of the first release has none. */
    Optional<RecoveryKey> findKey() {
        return key;
    }

    /** Returns the recovery key, provided that all changes in the files have their secrets. */
    RecoveryKey requireKey() throws IOException {
        String reason = problem;
        if (!reason.isEmpty()) {
            throw new IOException(reason);
        }
        return key.orElseThrow(
                () ->
                        new IOException(
                                "the recovery key "
                                        + RecoveryKey.file(config.pkiDir())
                                        + " is missing"));
    }

    /**
     * The server's present and retired recovery keys, and any that was overwritten while it ran.
     */
    RecoveryKeys knownKeys() throws IOException {
        return new RecoveryKeys(
                Stream.concat(RecoveryKeys.ofServer(config.pkiDir()).all().stream(), used.stream())
                        .toList());
    }

    /** Why the present keys are not sealed; empty if they are. */
    String problem() {
        return problem;
    }

    /** Prepares for the changes that follow a file. */
    void resumeAfter(ArchiveFile end) {
        long first = end.isSegment() ? end.last() + 1 : end.last();
        unchecked = problem.isEmpty() ? first : Math.min(unchecked, first);
        sealed =
                sealed.filter(
                        file -> file.last() <= first && files.catalog().files().contains(file));
        var _ = sealIfChanged(end.last());
    }

    /** Has the next check seal even if nothing has changed. */
    void invalidate() {
        sealed = Optional.empty();
    }

    /**
     * Returns whether it has sealed. A failure stops the uploads, but not the server's own archive.
     *
     * @param seen the newest revision that the caller has
     */
    boolean sealIfChanged(long seen) {
        try {
            Optional<RecoveryKey> present = RecoveryKeys.findCurrent(config.pkiDir());
            boolean due = present.isPresent() && (sealed.isEmpty() || !present.equals(key));
            if (due) {
                seal(present.get());
            }
            key = present;
            present.ifPresent(used::add);
            problem = "";
            if (present.isPresent()) {
                unchecked = seen + 1;
            }
            return due;
        } catch (IOException | ConfigException e) {
            if (problem.isEmpty()) {
                log.atWarn()
                        .addKeyValue("reason", e.toString())
                        .log("cannot seal the keys into the archive");
            }
            problem =
                    "the keys cannot be sealed: "
                            + (e instanceof ConfigException ? e.getMessage() : e);
            invalidate();
            return false;
        }
    }

    private void seal(RecoveryKey present) throws IOException {
        Path part = files.directory().resolve(UUID.randomUUID() + ".part");
        ArchiveFile file =
                files.add(
                        RestorePoint.sealTo(config, part),
                        ArchiveFile.Kind.SECRETS,
                        unchecked,
                        clock.instant());
        files.deleteSupersededBy(file);
        if (files.catalog()
                .findNewest(ArchiveFile.Kind.KEY)
                .filter(marker -> marker.label().equals(present.id()) && marker.last() <= unchecked)
                .isEmpty()) {
            files.mark(
                    new ArchiveFile(
                            ArchiveFile.Kind.KEY,
                            unchecked - 1,
                            unchecked,
                            file.time(),
                            0,
                            present.id()));
        }
        sealed = Optional.of(file);
    }
}
