package io.trireme.protection.archive;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ArchiveSettings;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The threads that copy a server's archive off site while it has the {@link UploadTurn}. An outage
 * costs nothing, and is caught up as far as the server's own archive reaches back.
 */
final class Uploader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Uploader.class);

    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LIST_INTERVAL = Duration.ofMinutes(10);
    private static final Duration EXPIRY_PAUSE = Duration.ofSeconds(10);

    private final long createdNanos = System.nanoTime();
    private final ArchiveParts parts;
    private final ArchiveUrl url;
    private final Follower follower;
    private final Supplier<String> pauseReason;
    private final ArchiveSettings settings;
    private final Rehearsal rehearsal;
    private final UploadTurn turn;
    private final SealRequest sealRequest;
    private final BackgroundLoop changes =
            FeatureLoops.of(
                    "archive-upload",
                    "off-site upload failed",
                    Duration.ofSeconds(2),
                    this::upload);

    /** Full backups, retention and rehearsals take long, and must not hold up the changes. */
    private final BackgroundLoop maintenance =
            FeatureLoops.of(
                    "archive-upload-maintenance",
                    "off-site maintenance failed",
                    Duration.ofSeconds(10),
                    this::maintain);

    /** Works with the other servers, also while an upload hangs. */
    private final BackgroundLoop coordination =
            FeatureLoops.of(
                    "archive-upload-turn",
                    "cannot choose the archive's uploader",
                    SECOND,
                    this::coordinate);

    private final AtomicLong gaps;
    private final Countdown uploadPause;
    private final Countdown listing = new Countdown(LIST_INTERVAL);
    private final Countdown expiry;
    private final Countdown expiryPause = new Countdown(EXPIRY_PAUSE);

    /** It outlasts a claim, because the turn passes around while a bucket is full. */
    private final Standstill standstill = new Standstill();

    private volatile String expiryProblem = "";
    private volatile Optional<Transfer> transfer = Optional.empty();

    /** The newest off-site file that is known to restore. */
    private volatile Optional<ArchiveFile> newest = Optional.empty();

    private volatile Optional<Instant> lastGap = Optional.empty();
    private volatile long purged;

    /**
     * @param gaps counts the times that uploads have missed changes
     * @param pauseReason why the server's own archive takes no changes; empty if it does
     */
    Uploader(
            ArchiveParts parts,
            ArchiveUrl url,
            Follower follower,
            AtomicLong gaps,
            Supplier<String> pauseReason) {
        this.gaps = gaps;
        this.parts = parts;
        this.settings = parts.config().backups().archive();
        this.follower = follower;
        this.pauseReason = pauseReason;
        this.rehearsal = new Rehearsal(parts, "rehearsed-off-site");
        this.turn = new UploadTurn(parts.store(), this::isAble);
        this.sealRequest = new SealRequest(parts.store());
        this.url = url;
        this.uploadPause = new Countdown(settings.uploadInterval());
        this.expiry =
                new Countdown(
                        Duration.ofSeconds(
                                Math.clamp(
                                        settings.offSiteRetention().toSeconds(),
                                        EXPIRY_PAUSE.toSeconds(),
                                        LIST_INTERVAL.toSeconds())));
    }

    void start() {
        coordination.start();
        changes.start();
        maintenance.start();
    }

    ArchiveUrl url() {
        return url;
    }

    ArchiveStatus.OffSite status() {
        boolean mine = turn.isMine();
        return new ArchiveStatus.OffSite(
                mine,
                newest.filter(file -> mine && hasReliableTime(file)).map(ArchiveFile::time),
                mine ? ArchiveStatus.firstReason(problem(), expiryProblem) : "",
                lastGap,
                rehearsal.findLast(),
                mine ? rehearsal.problem() : "",
                purged,
                settings.uploadInterval().toMillis(),
                transfer.map(held -> held.remote().source().storage().keepsDeletedFiles()));
    }

    Optional<String> findWarning() {
        return transfer.flatMap(held -> held.remote().findOrigin())
                .flatMap(origin ->
                        origin.findWarning(
                                "the off-site archive",
                                parts.clock().instant(),
                                Duration.ofNanos(System.nanoTime() - createdNanos)));
    }

    /** The URLs of the off-site archive's predecessors, which an operator may have deleted. */
    Stream<String> formerArchives() {
        return transfer.flatMap(held -> held.remote().findOrigin()).stream()
                .flatMap(origin -> origin.predecessors().keySet().stream())
                .map(name -> url.resolve(name).toString());
    }

    /** A time from before a step back of the clock would make the off-site copy seem newer. */
    private boolean hasReliableTime(ArchiveFile file) {
        return !ClockJump.isBack(file.time(), parts.clock().instant())
                && parts.files().catalog().times().findStepBack(file.last()).isEmpty();
    }

    private String problem() {
        return ArchiveStatus.firstReason(changes.problem(), maintenance.problem());
    }

    private Duration coordinate() {
        String reason = ArchiveStatus.firstReason(pauseReason.get(), problem());
        turn.reconcile(!reason.isEmpty());
        if (turn.isMine()) {
            sealRequest.respond(newest.map(ArchiveFile::last).orElse(0L), reason);
        }
        return SECOND;
    }

    private boolean isAble() {
        try (var storage = Storage.open(url.resolve("trireme-probe"))) {
            var _ = parts.sealer().requireKey();
            storage.list("", (_, _) -> false);
            return follower.isFollowing() && pauseReason.get().isEmpty();
        } catch (IOException | ConfigException e) {
            log.atDebug().setCause(e).log("cannot upload in place of the Raft leader");
            return false;
        }
    }

    private Duration upload() throws IOException, InterruptedException {
        if (!turn.isMine()) {
            release();
            return POLL;
        }
        if (!follower.isFollowing()
                || (!uploadPause.isOver() && !sealRequest.isOpen())
                || (transfer.isEmpty() && !claim())) {
            return POLL;
        }
        Transfer held = transfer.orElseThrow();
        try {
            if (listing.isOver()) {
                held.remote().list();
                listing.restart();
            }
            return sendNext(held);
        } catch (IOException | RuntimeException e) {
            // After a failure the files may be others than this server remembers.
            listing.finish();
            if (e instanceof StoreException.Unavailable && !held.remote().isHeld()) {
                release();
            }
            throw e;
        }
    }

    private boolean claim() throws IOException {
        // A missing key, or a URL that cannot be opened, must not cost a write at each attempt.
        var _ = parts.sealer().requireKey();
        Storage.open(url).close();
        Optional<UploaderClaim> claim =
                UploaderClaim.take(
                        parts.config().name(), url, parts.continuity(), parts.clock().instant());
        if (claim.isPresent()) {
            var remote = new OffSite(parts.continuity(), claim.get(), url, parts.offSite());
            transfer = Optional.of(new Transfer(parts, follower, remote));
            listing.finish();
            log.atInfo().addKeyValue("url", remote.source().url()).log("uploading the archive");
        }
        return claim.isPresent();
    }

    private void release() {
        Optional<Transfer> held = transfer;
        transfer = Optional.empty();
        newest = Optional.empty();
        expiryProblem = "";
        held.ifPresent(one -> one.remote().close());
    }

    private Duration sendNext(Transfer held) throws IOException, InterruptedException {
        // The old recovery key's last file stays the newest until the new key has a full backup.
        long last = held.remote().catalog().lastRevision();
        newest = held.findRestorableEnd().or(() -> newest.filter(file -> file.last() <= last));
        Transfer.Outcome outcome = held.sendNext();
        newest = held.findRestorableEnd().or(() -> newest);
        if (outcome == Transfer.Outcome.CAUGHT_UP) {
            uploadPause.restart();
        } else if (outcome == Transfer.Outcome.GAP) {
            ArchiveFile full = held.remote().catalog().findEnd().orElseThrow();
            gaps.incrementAndGet();
            lastGap = Optional.of(full.time());
            log.atWarn()
                    .addKeyValue("until", full.last())
                    .log("off-site archive missed changes; a full backup starts a new chain");
        }
        return outcome == Transfer.Outcome.IDLE ? POLL : Duration.ZERO;
    }

    private Duration maintain() throws IOException, InterruptedException {
        Optional<Transfer> held = transfer;
        if (held.isPresent()) {
            maintain(held.get());
        }
        return SECOND;
    }

    private void maintain(Transfer held) throws IOException, InterruptedException {
        long floor = parts.purgeFloor().get().value();
        Optional<ArchiveFile> end = held.findRestorableEnd();
        // Also while uploads fail: they may be waiting for the space.
        if (expiryPause.isOver() && (expiry.isOver() || (floor > purged && end.isPresent()))) {
            if (expire(held.remote(), floor) && end.isPresent()) {
                purged = floor;
            }
        }
        if (!changes.problem().isEmpty()) {
            return;
        }
        if (held.sendFull()) {
            expiry.finish();
        } else if (end.isPresent()
                && rehearsal.isDue()
                && held.remote().isOwnUpload(end.get())
                && !rehearsal.run(held.remote().source(), end.get().last())) {
            follower.takeFull();
        }
    }

    /** Returns false on a failure, which must not hold up full backups or end the turn. */
    private boolean expire(OffSite remote, long floor) {
        try {
            remote.expire(settings.offSiteRetention(), standstill, floor);
            expiry.restart();
            expiryProblem = "";
            return true;
        } catch (IOException e) {
            String reason = BackgroundLoop.reason(e);
            if (expiryProblem.isEmpty()) {
                log.atWarn().addKeyValue("reason", reason).log("cannot delete old off-site files");
            }
            expiryProblem = "old files cannot be deleted: " + reason;
            expiry.finish();
            expiryPause.restart();
            return false;
        }
    }

    @Override
    public void close() {
        coordination.close();
        maintenance.close();
        changes.close();
        release();
        turn.close();
    }
}
