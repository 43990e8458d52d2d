package io.trireme.deploy.archive;

import io.trireme.deploy.config.ArchiveSettings;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.loop.RetryLoop;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.deploy.pki.RecoveryKeys;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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

    /**
     * @param store the store without decryption
     */
    record Parts(
            ServerConfig config,
            Store store,
            LocalArchive files,
            Follower follower,
            Sealer sealer,
            Supplier<Revision> purgeFloor,
            InstantSource clock) {}

    private final Parts parts;
    private final ArchiveSettings settings;
    private final Rehearsal rehearsal;
    private final RetryLoop changes;

    /** Full backups, retention and rehearsals take long, and must not hold up the changes. */
    private final RetryLoop maintenance;

    private final AtomicLong gaps = new AtomicLong();
    private volatile Optional<Transfer> transfer = Optional.empty();
    private volatile Optional<Instant> newest = Optional.empty();
    private volatile Optional<Instant> lastGap = Optional.empty();
    private volatile long purged;

    // Of the changes' thread.
    private Instant listed = Instant.MIN;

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
        if (!parts.follower.isFollowing() || (transfer.isEmpty() && !claim())) {
            return POLL;
        }
        OffSite remote = transfer.orElseThrow().remote();
        Instant now = parts.clock.instant();
        // After a failure the files may be others than this server remembers.
        Instant lastListed = listed;
        listed = Instant.MIN;
        try {
            if (now.isAfter(lastListed.plus(LIST_INTERVAL))) {
                remote.list();
                lastListed = now;
            }
            Duration pause = uploadNext(transfer.orElseThrow());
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

        // A URL that cannot be opened must not cost a write at each attempt.
        Storage.open(settings.offSite().orElseThrow()).close();
        Optional<UploaderClaim> claim =
                UploaderClaim.take(parts.store, parts.config, parts.clock.instant());
        if (claim.isPresent()) {
            transfer =
                    Optional.of(
                            new Transfer(
                                    parts,
                                    new OffSite(
                                            parts.store,
                                            claim.get(),
                                            settings.offSite().orElseThrow())));
            listed = Instant.MIN;
            log.atInfo()
                    .addKeyValue("url", transfer.orElseThrow().remote().source().url())
                    .log("uploading the archive");
        }
        return claim.isPresent();
    }

    private void release() {
        transfer.ifPresent(held -> held.remote().close());
        transfer = Optional.empty();
        newest = Optional.empty();
    }

    private Duration uploadNext(Transfer held) throws IOException, InterruptedException {
        Transfer.Outcome outcome = held.sendNext();
        newest = held.findRestorableEnd().map(ArchiveFile::time).or(() -> newest);
        return switch (outcome) {
            case IDLE -> POLL;
            case CAUGHT_UP -> UPLOAD_INTERVAL;
            case MORE -> Duration.ZERO;
            case GAP -> {
                ArchiveFile full = held.remote().catalog().findEnd().orElseThrow();
                gaps.incrementAndGet();
                lastGap = Optional.of(full.time());
                log.atWarn()
                        .addKeyValue("until", full.last())
                        .log("off-site archive missed changes; a full backup starts a new chain");
                yield Duration.ZERO;
            }
        };
    }

    private Duration maintain() throws IOException, InterruptedException {
        Optional<Transfer> held = transfer;
        if (held.isPresent() && changes.problem().isEmpty()) {
            maintain(held.get());
        }
        return Duration.ofSeconds(1);
    }

    private void maintain(Transfer held) throws IOException, InterruptedException {
        long floor = parts.purgeFloor.get().value();
        boolean sent = held.sendFull();
        RecoveryKey key = parts.sealer.requireKey();
        Optional<ArchiveFile> end = held.findRestorableEnd();
        if (end.isEmpty()) {
            return;
        }
        Instant now = parts.clock.instant();
        if (sent || floor > purged || now.isAfter(expired.plus(LIST_INTERVAL))) {
            held.remote().expire(now.minus(settings.offSiteRetention()), floor);
            expired = now;
            purged = floor;
        }
        if (rehearsal.isDue()
                && !rehearsal.run(held.remote().source(), RecoveryKeys.of(key), end.get().last())) {
            parts.follower.takeFull();
        }
    }

    @Override
    public void close() {
        maintenance.close();
        changes.close();
        release();
    }
}
