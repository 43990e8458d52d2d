package io.trireme.protection.archive;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.FullCopies;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A server's archive and its threads. Nothing in it delays a write or fails the server. */
public final class Archive implements AutoCloseable {

    private static final Duration BRIEF = Duration.ofMillis(200);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final Store store;
    private final Encryption encryption;
    private final LocalArchive files;
    private final FullBackups fulls;
    private final Sealer sealer;
    private final ForkGuard guard;
    private final Follower follower;
    private final BackgroundLoop following;
    private final BackgroundLoop maintenance;

    /** The revision of this key is the purge floor: no file may hold anything older. */
    private final StoreKey purge;

    private final BackupPurge backupPurge;
    private final Rehearsal rehearsal;
    private final ArchiveParts parts;
    private final AtomicLong uploadGaps = new AtomicLong();
    private volatile Optional<Uploader> uploader;
    private boolean closed;

    /** Known once the follower has looked; the status must not wait for a disk. */
    private volatile boolean writable = true;

    Archive(
            ServerConfig config,
            Store store,
            Encryption encryption,
            ScheduledBackups backups,
            InstantSource clock,
            FullCopies.FreeSpace free,
            Storage.Opener offSite) {
        this.config = config;
        this.store = store;
        this.purge = new StoreKey(store, "purge");
        this.backupPurge = new BackupPurge(purge, backups);
        this.encryption = encryption;
        this.files =
                new LocalArchive(
                        new BackupDirectory(config).archive(),
                        config.backups().archive().sizeBytesMax());
        this.fulls = new FullBackups(new FullCopies(config, store, free), files, clock);
        this.sealer = new Sealer(config, files, clock);
        this.parts =
                new ArchiveParts(
                        config,
                        store,
                        files,
                        fulls,
                        sealer,
                        new Heartbeats(encryption::pastKeys),
                        this::purgeFloor,
                        clock,
                        offSite);
        this.guard = new ForkGuard(config.name(), parts.continuity(), clock);
        this.follower = new Follower(parts, guard);
        this.following = FeatureLoops.of("archive", "archive is paused", SECOND, this::follow);
        this.maintenance =
                FeatureLoops.of(
                        "archive-maintenance",
                        "archive's full backup failed",
                        Duration.ofSeconds(10),
                        this::maintain);
        this.rehearsal = new Rehearsal(parts, "rehearsed");
        this.uploader = config.backups().archive().offSite().map(this::newUploader);
    }

    private Uploader newUploader(ArchiveUrl url) {
        return new Uploader(
                parts,
                url,
                follower,
                uploadGaps,
                () -> ArchiveStatus.firstReason(offReason(), pauseReason()));
    }

    /**
     * @param store the store without decryption
     */
    public static Archive start(
            ServerConfig config,
            Store store,
            Encryption encryption,
            ScheduledBackups backups,
            InstantSource clock) {
        return new Archive(
                        config,
                        store,
                        encryption,
                        backups,
                        clock,
                        FullCopies.FreeSpace.REAL,
                        Storage::open)
                .start();
    }

    Archive start() {
        if (isOn()) {
            following.start();
            maintenance.start();
            uploader.ifPresent(Uploader::start);
        }
        return this;
    }

    /** The history. While the archive is off or paused, its calls fail and say why. */
    public ChangeHistory history() {
        return new LocalHistory(files, this::awaitCurrent, encryption::pastKeys);
    }

    /** Whether this server keeps an archive, which {@link #useUrl} needs. */
    public boolean isOn() {
        return config.backups().archive().isOn();
    }

    /** Ends the present uploads, and begins those to a URL. */
    public synchronized void useUrl(Optional<ArchiveUrl> url) {
        if (closed) {
            return;
        }
        uploader.ifPresent(Uploader::close);
        uploader = url.map(this::newUploader);
        uploader.ifPresent(Uploader::start);
    }

    /** The setting {@code archive-url}, with its present credentials. */
    public Optional<ArchiveUrl> findUrl() {
        return uploader.map(Uploader::url);
    }

    /** This history's directories below that URL; empty before the first upload of any. */
    public Optional<Directories> findDirectories() {
        return UploaderClaim.find(store)
                .map(claim -> {
                    var former = new TreeSet<String>();
                    claim.origin()
                            .ifPresent(origin -> former.addAll(origin.predecessors().keySet()));
                    if (claim.clusterId().equals(config.clusterId())) {
                        return new Directories(
                                Optional.of(claim.directory()),
                                former,
                                claim.origin().map(Origin::time));
                    }
                    former.add(claim.directory());
                    return new Directories(Optional.empty(), former, Optional.empty());
                });
    }

    /**
     * The off-site archives of one history.
     *
     * @param own the one that it writes to; empty after a restore, until its first upload
     * @param former those that it was restored or has forked from
     * @param began when it parted from those, which another cluster may still write to
     */
    public record Directories(Optional<String> own, Set<String> former, Optional<Instant> began) {}

    public MetricSource metrics() {
        return new ArchiveMetrics(this);
    }

    /** From memory. */
    public ArchiveStatus status() {
        Catalog catalog = files.catalog();
        List<Instant> starts = catalog.chains().stream().map(chain -> chain.full().time()).toList();
        long oldest =
                catalog.files().stream()
                        .filter(Catalog.purgedBy(Long.MAX_VALUE))
                        .mapToLong(ArchiveFile::after)
                        .min()
                        .orElse(0);
        return new ArchiveStatus(
                offReason(),
                ArchiveStatus.firstReason(pauseReason(), maintenance.problem(), sealer.problem()),
                starts.stream().findFirst(),
                catalog.sizeBytes(),
                starts.stream().skip(1).reduce((_, later) -> later),
                rehearsal.findLast(),
                rehearsal.problem(),
                Math.min(oldest, backupPurge.checked()),
                uploader.map(Uploader::status),
                sealer.findKey().map(RecoveryKey::id).orElse(""),
                Stream.of(
                                guard.findWarning(),
                                catalog.times().findWarning(config.name()),
                                uploader.flatMap(Uploader::findWarning))
                        .flatMap(Optional::stream)
                        .toList(),
                Stream.of(
                                guard.formerArchives().stream(),
                                backupPurge.kept().stream().map(Path::toString),
                                uploader.stream().flatMap(Uploader::formerArchives))
                        .flatMap(places -> places)
                        .toList());
    }

    /**
     * Has the uploader seal its present keys, staged ones too, and waits until they are off site.
     * Call it on any server, once all servers have the keys.
     *
     * @return why the keys are not off site; empty if they are, or if there is no off-site archive
     */
    public Optional<String> sealKeys(Duration limit) throws InterruptedException {
        if (uploader.isEmpty()) {
            return Optional.empty();
        }
        try {
            return new SealRequest(store).submit(limit);
        } catch (StoreException e) {
            return Optional.of("the store did not take the request: " + e.getMessage());
        }
    }

    long gaps() {
        return follower.gaps() + uploadGaps.get();
    }

    /** Has every server delete its history and backups, and the uploader the off-site history. */
    Revision purge() {
        return purge.put(BackupPurge.REQUEST);
    }

    private Duration follow() throws IOException, InterruptedException {
        writable = config.backups().hasDirectory();
        if (!offReason().isEmpty()) {
            return writable ? BRIEF : Duration.ofMinutes(1);
        }
        follower.follow(following::succeeded);
        return Collections.max(List.of(BRIEF, follower.rest()));
    }

    private Duration maintain() throws IOException, InterruptedException {
        if (follower.isFollowing() && fulls.isDue()) {
            follower.takeFull();
        }
        if (follower.isFollowing()
                && rehearsal.isDue()
                && follower.await(store.currentRevision())) {
            try (var source = ArchiveSource.at(new ArchiveUrl.Directory(files.directory()))) {
                if (!rehearsal.run(source, files.catalog().lastRevision())) {
                    follower.takeFull();
                }
            }
        }
        if (follower.isFollowing()) {
            backupPurge.run();
        }
        return SECOND;
    }

    private String pauseReason() {
        if (follower.isResting()) {
            return "it needs another full backup soon after the last one, and takes it within five minutes";
        }

        return follower.isStalled()
                ? "it has made no progress for a minute; check the disk of " + files.directory()
                : following.problem();
    }

    /** Why this server keeps no archive; empty if it does. */
    private String offReason() {
        if (!isOn()) {
            return "archive-retention is 0";
        }
        return writable ? "" : "the default directory is not writable; set backup-dir";
    }

    private Revision purgeFloor() {
        Revision asked = purge.find().map(KeyValue::modified).orElse(Revision.ZERO);
        return Collections.max(List.of(asked, encryption.plaintextEnd()));
    }

    private Catalog awaitCurrent() throws IOException {
        Revision current = store.currentRevision();
        if (!offReason().isEmpty()) {
            throw new IOException("the archive is off: " + offReason());
        }
        try {
            if (!follower.await(current)) {
                String paused = pauseReason();
                throw new IOException(
                        paused.isEmpty()
                                ? "the archive has not caught up with the store; try again"
                                : "the archive is paused: " + paused);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the archive");
        }
        return files.catalog();
    }

    @Override
    public synchronized void close() {
        closed = true;
        uploader.ifPresent(Uploader::close);
        maintenance.close();
        following.close();
    }

    /**
     * Checks what this server needs to use an off-site archive. It tries a bucket.
     *
     * @throws ConfigException naming the file or directory that cannot be used
     */
    public static void validate(ArchiveUrl url) {
        switch (url) {
            case ArchiveUrl.S3 bucket -> S3Storage.validate(bucket);
            case ArchiveUrl.Directory(var path) -> {
                if (!Files.isDirectory(path) || !Files.isWritable(path)) {
                    throw new ConfigException(
                            "archive-url: "
                                    + path
                                    + " is not a directory that the server can write; give it to the server's user, and under systemd add it to ReadWritePaths= with `systemctl edit trireme-server` and restart the server");
                }
            }
        }
    }
}
