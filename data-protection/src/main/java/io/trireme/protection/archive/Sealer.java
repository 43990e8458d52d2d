package io.trireme.protection.archive;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.backup.RestorePoint;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The writer of a server's keys and settings into its archive. The follower calls it under its lock
 * before it writes changes, so no change is in the files before its keys. Any thread may read its
 * state.
 */
final class Sealer {
    private static final Logger log = LoggerFactory.getLogger(Sealer.class);

    private static final int ATTEMPTS_MAX = 3;
    private static final Duration KEY_WAIT_MAX = Duration.ofMinutes(10);

    /**
     * The newest sealed content.
     *
     * @param since a revision from which on the archive has it
     */
    record Content(String digest, long since) {}

    private final ServerConfig config;
    private final LocalArchive files;
    private final InstantSource clock;

    /** The first revision that the sealed files are not known to serve. */
    private long unchecked;

    /** Metadata misses some changes, such as a file that has become readable. */
    private final Countdown reading = new Countdown(Duration.ofMinutes(1));

    private String stamp = "";
    private volatile Optional<Content> content = Optional.empty();

    private Optional<ArchiveFile> sealed = Optional.empty();
    private volatile Optional<RecoveryKey> key = Optional.empty();
    private volatile String problem = "";
    private final Set<RecoveryKey> used = ConcurrentHashMap.newKeySet();
    private final Map<String, Countdown> awaited = new ConcurrentHashMap<>();

    Sealer(ServerConfig config, LocalArchive files, InstantSource clock) {
        this.config = config;
        this.files = files;
        this.clock = clock;
    }

    /** The recovery key of the newest secrets; a cluster may have none. */
    Optional<RecoveryKey> findKey() {
        return key;
    }

    /** Returns the recovery key, provided that all changes in the files have their secrets. */
    RecoveryKey requireKey() throws IOException {
        String reason = problem;
        if (!reason.isEmpty()) {
            throw new IOException(reason);
        }
        return key.orElseThrow(() ->
                new IOException(
                        "the recovery key " + RecoveryKey.file(config.pkiDir()) + " is missing"));
    }

    /**
     * The server's present and retired recovery keys, and any that was overwritten while it ran.
     */
    RecoveryKeys knownKeys() throws IOException {
        var keys = new ArrayList<>(used);
        RecoveryKeys.findCurrent(config.pkiDir()).ifPresent(keys::add);
        for (String id : RecoveryKeys.retiredIds(config.pkiDir())) {
            try {
                keys.add(RecoveryKey.read(RecoveryKeys.retiredFile(config.pkiDir(), id)));
            } catch (IOException | ConfigException e) {
                // New uploads do not need it.
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("skipping a retired recovery key");
            }
        }
        return new RecoveryKeys(keys);
    }

    /**
     * Whether a rotation may soon bring a key that this server lacks. One that is stuck does not.
     */
    boolean expectsKey(String id) {
        return Files.exists(CaFiles.rotationFile(config))
                && !awaited.computeIfAbsent(
                                id,
                                _ -> {
                                    var wait = new Countdown(KEY_WAIT_MAX);
                                    wait.restart();
                                    return wait;
                                })
                        .isOver();
    }

    Optional<Content> findContent() {
        return content;
    }

    /** Has the next check read the files, even if their metadata is unchanged. */
    void readAgain() {
        reading.finish();
    }

    /** Why the present keys are not sealed; empty if they are. */
    String problem() {
        return problem;
    }

    /** Prepares for the changes that follow a file. */
    void resumeAfter(ArchiveFile end) throws IOException {
        long first = end.isSegment() ? end.last() + 1 : end.last();
        unchecked =
                Math.min(
                        first,
                        files.catalog()
                                .findNewest(ArchiveFile.Kind.UNSEALED)
                                .map(ArchiveFile::last)
                                .orElse(first));
        sealed =
                sealed.filter(
                        file -> file.last() <= first && files.catalog().files().contains(file));
        readAgain();
        var _ = sealIfChanged(end.last());
    }

    /** Has the next check seal even if nothing has changed. */
    void invalidate() {
        readAgain();
        sealed = Optional.empty();
    }

    /**
     * Returns whether it has sealed. A failure stops the uploads, but not the server's own archive.
     *
     * @param seen the newest revision that the caller has
     */
    boolean sealIfChanged(long seen) throws IOException {
        try {
            boolean changed = false;
            // A rotation replaces several files, and a reading in between may mix old and new ones.
            for (int attempt = 0; attempt < ATTEMPTS_MAX && needsReading(); attempt++) {
                changed |= readAndSeal();
            }
            problem = "";
            if (key.isPresent()) {
                unchecked = seen + 1;
            }
            return changed;
        } catch (IOException | RuntimeException e) {
            if (problem.isEmpty()) {
                log.atWarn()
                        .addKeyValue("reason", e.toString())
                        .log("cannot seal the keys into the archive");
            }
            problem =
                    "the keys cannot be sealed: "
                            + (e instanceof ConfigException ? e.getMessage() : e);
            invalidate();
            if (files.catalog().findNewest(ArchiveFile.Kind.UNSEALED).isEmpty()) {
                files.mark(
                        new ArchiveFile(
                                ArchiveFile.Kind.UNSEALED,
                                unchecked,
                                unchecked,
                                clock.instant(),
                                0));
            }
            return false;
        }
    }

    private boolean needsReading() {
        String before = stamp;
        stamp = RestorePoint.stamp(config);
        return !stamp.equals(before) || reading.isOver();
    }

    private boolean readAndSeal() throws IOException {
        reading.restart();
        Optional<RecoveryKey> present = RecoveryKeys.findCurrent(config.pkiDir());
        boolean due = false;
        if (present.isPresent()) {
            String digest = RestorePoint.digest(config);
            boolean same =
                    present.equals(key) && content.map(Content::digest).equals(Optional.of(digest));
            due = !same || sealed.isEmpty();
            if (due) {
                seal(present.get());
            }
            if (!same) {
                content = Optional.of(new Content(digest, unchecked));
            }
            used.add(present.get());
        } else {
            content = Optional.empty();
        }
        key = present;
        return due;
    }

    private void seal(RecoveryKey present) throws IOException {
        Path part = files.directory().resolve(UUID.randomUUID() + ".part");
        ArchiveFile file =
                files.add(
                        RestorePoint.sealTo(config, part),
                        ArchiveFile.Kind.SECRETS,
                        unchecked,
                        clock.instant());
        files.mark(file.sibling(ArchiveFile.Kind.SEALING));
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
        files.delete(files.catalog().all(ArchiveFile.Kind.UNSEALED));
        sealed = Optional.of(file);
    }
}
