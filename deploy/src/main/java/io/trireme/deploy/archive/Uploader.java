package io.trireme.deploy.archive;

import io.trireme.deploy.config.ArchiveSettings;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.loop.RetryLoop;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Copies the Raft leader's own archive off site. It has no queue: each step compares the two
 * catalogs, so an outage costs nothing, and is caught up as far as the own archive reaches back.
 */
final class Uploader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Uploader.class);

    private static final Duration POLL = Duration.ofMillis(250);

    /** With the follower's delay and a request, this keeps the loss within 5 s. */
    private static final Duration UPLOAD_INTERVAL = Duration.ofMillis(1500);

    private static final Duration LIST_INTERVAL = Duration.ofMinutes(10);
    private static final int SEGMENT_BYTES = 4 << 20;

    /**
     * @param store the store without decryption
     */
    record Parts(
            ServerConfig config,
            Store store,
            LocalArchive files,
            Follower follower,
            Supplier<Revision> purgeFloor,
            InstantSource clock) {}

    private final Parts parts;
    private final ArchiveSettings settings;
    private final Rehearsal rehearsal;
    private final RetryLoop changes;

    /** Full backups, retention and rehearsals take long, and must not hold up the changes. */
    private final RetryLoop maintenance;

    private final AtomicLong gaps = new AtomicLong();
    private volatile Optional<OffSite> offSite = Optional.empty();
    private volatile Optional<Instant> newest = Optional.empty();
    private volatile Optional<Instant> lastGap = Optional.empty();
    private volatile long purged;

    // Of the changes' thread.
    private Instant listed = Instant.MIN;
    private Optional<ArchiveFile> secretsSent = Optional.empty();

    // Of the maintenance's thread.
    private Instant expired = Instant.MIN;

    Uploader(Parts parts, Rehearsal rehearsal) {
        this.parts = parts;
        this.settings = parts.config.backups().archive();
        this.rehearsal = rehearsal;
        this.changes =
                new RetryLoop(
                        "archive-upload",
                        "off-site upload failed",
                        Duration.ofSeconds(2),
                        this::upload);
        this.maintenance =
                new RetryLoop(
                        "archive-upload-maintenance",
                        "off-site maintenance failed",
                        Duration.ofSeconds(10),
                        this::maintain);
    }

    void start() {
        changes.start();
        maintenance.start();
    }

    long gaps() {
        return gaps.get();
    }

    ArchiveStatus.OffSite status() {
        boolean leads = leads();
        return new ArchiveStatus.OffSite(
                leads,
                leads ? newest : Optional.empty(),
                leads
                        ? Stream.of(changes.problem(), maintenance.problem())
                                .filter(text -> !text.isEmpty())
                                .findFirst()
                                .orElse("")
                        : "",
                lastGap,
                rehearsal.findLast(),
                leads ? rehearsal.problem() : "",
                purged);
    }

    private boolean leads() {
        return parts.store.status().role() == StoreStatus.Role.LEADER;
    }

    private Duration upload() throws IOException, InterruptedException {
        if (!leads()) {
            release();
            return POLL;
        }
        if (!parts.follower.isFollowing() || (offSite.isEmpty() && !claim())) {
            return POLL;
        }
        OffSite remote = offSite.orElseThrow();
        Instant now = parts.clock.instant();
        // After a failure the files may be others than this server remembers.
        Instant lastListed = listed;
        listed = Instant.MIN;
        try {
            if (now.isAfter(lastListed.plus(LIST_INTERVAL))) {
                remote.list();
                lastListed = now;
                secretsSent =
                        secretsSent.filter(
                                sent ->
                                        remote.catalog().all(sent.kind()).stream()
                                                .anyMatch(file -> file.name().equals(sent.name())));
            }
            Duration pause = uploadNext(remote);
            listed = lastListed;
            return pause;
        } catch (StoreException.Unavailable e) {
            if (!remote.isHeld()) {
                release();
            }
            throw e;
        }
    }

    private boolean claim() throws IOException {
        var key = RecoveryKey.read(RecoveryKey.file(parts.config.pkiDir()));
        // A URL that cannot be opened must not cost a write at each attempt.
        Storage.open(settings.offSite().orElseThrow()).close();
        Optional<UploaderClaim> claim =
                UploaderClaim.take(parts.store, parts.config, parts.clock.instant());
        if (claim.isPresent()) {
            offSite =
                    Optional.of(
                            new OffSite(
                                    parts.store,
                                    claim.get(),
                                    settings.offSite().orElseThrow(),
                                    key));
            listed = Instant.MIN;
            log.atInfo()
                    .addKeyValue("url", offSite.orElseThrow().source().url())
                    .log("uploading the archive");
        }
        return claim.isPresent();
    }

    private void release() {
        offSite.ifPresent(OffSite::close);
        offSite = Optional.empty();
        newest = Optional.empty();
        secretsSent = Optional.empty();
    }

    private Duration uploadNext(OffSite remote) throws IOException, InterruptedException {
        // In this order, so that no file with a purge's own revision passes the filter.
        Catalog own = parts.files.catalog();
        Predicate<ArchiveFile> purgedFiles = Catalog.purgedBy(parts.purgeFloor.get().value());
        own = own.without(purgedFiles);
        Optional<ArchiveFile> end = remote.catalog().without(purgedFiles).findEnd();
        newest = end.map(ArchiveFile::time);

        Optional<ArchiveFile> secrets = own.findNewest(ArchiveFile.Kind.SECRETS);
        if (secrets.isEmpty()) {
            throw new IOException("this server could not seal its secrets; see its log");
        }
        if (!secrets.equals(secretsSent)) {
            copy(secrets.get(), remote);
            secretsSent = secrets;
        }
        List<ArchiveFile> segments =
                end.isPresent() ? own.segmentsAfter(end.get().last()) : List.of();
        if (!segments.isEmpty()) {
            return uploadChanges(remote, segments, end.get().last())
                    ? UPLOAD_INTERVAL
                    : Duration.ZERO;
        }
        Optional<ArchiveFile> full =
                own.findNewest(ArchiveFile.Kind.FULL)
                        .filter(file -> file.last() > end.map(ArchiveFile::last).orElse(0L));
        if (full.isPresent()) {
            copy(full.get(), remote);
            if (end.isPresent()) {
                gaps.incrementAndGet();
                lastGap = Optional.of(full.get().time());
                log.atWarn()
                        .addKeyValue("after", end.get().last())
                        .addKeyValue("until", full.get().last())
                        .log("off-site archive missed changes; a full backup starts a new chain");
            }
            return Duration.ZERO;
        }
        return POLL;
    }

    /** Uploads the blocks after a revision as one segment; returns whether that was all. */
    private boolean uploadChanges(OffSite remote, List<ArchiveFile> segments, long position)
            throws IOException, InterruptedException {
        var out = new ByteArrayOutputStream();
        out.write(SegmentReader.HEADER.array());
        var blocks = new ArrayList<Block>();
        for (ArchiveFile segment : segments) {
            try (SegmentReader reader = parts.files.read(segment)) {
                while (out.size() < SEGMENT_BYTES && reader.next()) {
                    Block block = reader.block();
                    if (blocks.isEmpty()
                            ? block.last() > position
                            : block.after() == blocks.getLast().last()) {
                        out.write(reader.stored());
                        blocks.add(block);
                    }
                }
            } catch (DamagedFileException | FileNotFoundException e) {
                replace(segment);
                throw e;
            }
            if (out.size() >= SEGMENT_BYTES) {
                break;
            }
        }
        byte[] bytes = out.toByteArray();
        Block last = blocks.getLast();
        remote.upload(
                new ArchiveFile(
                        ArchiveFile.Kind.CHANGES,
                        blocks.getFirst().after(),
                        last.last(),
                        last.time(),
                        bytes.length),
                () -> new ByteArrayInputStream(bytes));
        newest = Optional.of(last.time());
        return last.last() >= segments.getLast().last();
    }

    /** A segment that cannot be read would hold up all later ones; a new chain goes around it. */
    private void replace(ArchiveFile segment) throws IOException, InterruptedException {
        if (segment.kind() == ArchiveFile.Kind.CHANGES) {
            parts.follower.takeFull();
            parts.files.delete(List.of(segment));
        }
    }

    private void copy(ArchiveFile file, OffSite remote) throws IOException {
        remote.upload(file, () -> Files.newInputStream(parts.files.path(file)));
    }

    private Duration maintain() throws IOException, InterruptedException {
        Optional<OffSite> held = offSite;
        long floor = held.isEmpty() ? 0 : parts.purgeFloor.get().value();
        Optional<Catalog.Chain> chain =
                held.flatMap(
                        remote ->
                                remote.catalog()
                                        .without(Catalog.purgedBy(floor))
                                        .findChain(_ -> true));
        if (chain.isEmpty() || !changes.problem().isEmpty()) {
            return Duration.ofSeconds(1);
        }
        OffSite remote = held.orElseThrow();
        // Not before the changes up to it, which would be left out.
        Optional<ArchiveFile> full =
                parts.files
                        .catalog()
                        .findNewest(ArchiveFile.Kind.FULL)
                        .filter(
                                file ->
                                        file.last() > chain.get().full().last()
                                                && file.last() <= chain.get().end().last());
        if (full.isPresent()) {
            copy(full.get(), remote);
        }
        Instant now = parts.clock.instant();
        if (full.isPresent() || floor > purged || now.isAfter(expired.plus(LIST_INTERVAL))) {
            remote.expire(now.minus(settings.offSiteRetention()), floor);
            expired = now;
            purged = floor;
        }
        if (rehearsal.isDue()
                && !rehearsal.run(
                        remote.source(), Optional.of(remote.key()), chain.get().end().last())) {
            parts.follower.takeFull();
        }
        return Duration.ofSeconds(1);
    }

    @Override
    public void close() {
        maintenance.close();
        changes.close();
        offSite.ifPresent(OffSite::close);
    }
}
