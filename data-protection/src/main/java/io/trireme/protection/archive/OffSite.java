package io.trireme.protection.archive;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The off-site directory, as the holder of one claim changes it. Thread-safe. A request that is
 * still on its way when the claim is lost does no harm: a name always stands for the same changes.
 */
final class OffSite implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OffSite.class);

    private final Continuity continuity;
    private final UploaderClaim claim;
    private final ArchiveSource source;
    private volatile boolean forked;

    /** Without the segments before the newest full backup. */
    private final AtomicReference<Catalog> catalog = new AtomicReference<>(Catalog.EMPTY);

    OffSite(Continuity continuity, UploaderClaim claim, ArchiveUrl url, Storage.Opener opener)
            throws IOException {
        this.continuity = continuity;
        this.claim = claim;
        this.source = ArchiveSource.offSite(url.resolve(claim.directory()), opener);
    }

    ArchiveSource source() {
        return source;
    }

    Catalog catalog() {
        return catalog.get();
    }

    boolean isHeld() {
        return !forked && claim.isHeld(continuity.timeline().store());
    }

    /** Whether a file is from this claim, and so has this server's secrets. */
    boolean isOwnUpload(ArchiveFile file) {
        return file.last() >= claim.token().value();
    }

    Optional<Origin> findOrigin() {
        return claim.origin();
    }

    void list() throws IOException {
        catalog.set(requireContinued());
        if (claim.origin().isPresent() && Origin.find(source.storage()).isEmpty()) {
            byte[] origin = claim.origin().get().encode();
            requireHeld();
            source.storage()
                    .write(Origin.FILE_NAME, origin.length, () -> new ByteArrayInputStream(origin));
        }
    }

    /**
     * Lists the files again unless the last segment is the one that this server knows. The claim
     * cannot show that: a clone, or a machine that resumes from a snapshot, has a copy of it.
     */
    void listIfChanged() throws IOException {
        Catalog known = catalog();
        Optional<String> last = known.findLastSegment().map(ArchiveFile::name);
        String after =
                last.orElseGet(() -> ArchiveFile.beforeSegmentsFrom(known.lastRevision() + 1));
        if (!source.storage()
                .findLaterSegment(after)
                .equals(last.map(name -> name + SealedFile.SUFFIX))) {
            list();
        }
    }

    /** Returns the newest chain, or gives up the claim if the store does not continue it. */
    Catalog requireContinued() throws IOException {
        Catalog listed = source.newestChain();
        Optional<String> fork = continuity.checkOffSite(source, listed);
        if (fork.isPresent()) {
            forked = true;
            throw new StoreException.Unavailable(fork.get());
        }
        return listed;
    }

    void upload(ArchiveFile file, RecoveryKey key, Storage.Content content) throws IOException {
        requireHeld();
        source.storage()
                .write(
                        file.name() + SealedFile.SUFFIX,
                        SealedFile.sizeBytes(file.sizeBytes()),
                        () -> SealedFile.seal(content.open(), file.name(), key));
        catalog.updateAndGet(known -> known.without(old -> replaces(file, old)).with(file));
        if (!file.hasData() && file.kind() != ArchiveFile.Kind.LINK) {
            // An interrupted upload may have left some for changes that never arrived.
            long end = catalog().lastRevision();
            for (ArchiveFile old : catalog().all(file.kind())) {
                if (file.supersedes(old)
                        && old.after()
                                >= (old.kind() == ArchiveFile.Kind.SECRETS ? end + 1 : end)) {
                    deleteUnused(old);
                }
            }
        }
    }

    /**
     * Deletes the markers of jumps to changes that never arrived. They would misdate the next ones.
     */
    void deleteUnusedJumps() throws IOException {
        Catalog known = catalog();
        for (ArchiveFile marker : known.all(ArchiveFile.Kind.JUMP)) {
            if (marker.after() >= known.lastRevision()) {
                deleteUnused(marker);
            }
        }
    }

    /** A jump that stays only hampers a restore by time, so it must not hold up the changes. */
    private void deleteUnused(ArchiveFile file) throws IOException {
        try {
            delete(file);
        } catch (IOException e) {
            if (file.kind() != ArchiveFile.Kind.JUMP) {
                throw e;
            }
            log.atWarn()
                    .addKeyValue("file", file.name() + SealedFile.SUFFIX)
                    .addKeyValue("reason", BackgroundLoop.reason(e))
                    .log(
                            "cannot delete an unused clock jump off site; it may misdate later changes");
        }
    }

    void mark(ArchiveFile marker, RecoveryKey key) throws IOException {
        upload(marker, key, InputStream::nullInputStream);
    }

    /**
     * The revisions are compared first: formatting thousands of names would cost more than the
     * upload.
     */
    private static boolean replaces(ArchiveFile file, ArchiveFile old) {
        return (old.last() == file.last() && old.name().equals(file.name()))
                || (file.kind() == ArchiveFile.Kind.FULL
                        && old.isSegment()
                        && old.last() <= file.last());
    }

    /** Deletes what is too old, and what a purge has replaced. The newest chain always stays. */
    void expire(Duration retention, Standstill standstill, long purgeFloor) throws IOException {
        Catalog present = requireContinued();
        Duration ageMax = retention.minus(standstill.measure(present));
        Catalog listed = present.without(ArchiveFile::isSegment);
        Catalog kept = listed.without(Catalog.purgedBy(purgeFloor));
        kept =
                kept.without(
                        kept.planExpired(present.times().olderThan(ageMax), Long.MAX_VALUE)
                                ::contains);
        List<ArchiveFile> fulls = kept.all(ArchiveFile.Kind.FULL);
        if (fulls.isEmpty()) {
            return;
        }
        for (ArchiveFile file : listed.without(kept.files()::contains).files()) {
            delete(file);
        }
        source.storage()
                .list(
                        "",
                        (name, sizeBytes) -> {
                            Optional<ArchiveFile> file = source.findFile(name, sizeBytes);
                            boolean expired =
                                    file.filter(one ->
                                                    one.isSegment()
                                                            && one.last()
                                                                    <= fulls.getFirst().last())
                                            .isPresent();
                            if (expired) {
                                delete(file.get());
                            }
                            return expired || file.isEmpty();
                        });
    }

    private void delete(ArchiveFile file) throws IOException {
        requireHeld();
        source.storage().delete(file.name() + SealedFile.SUFFIX);
        if (!file.isSegment()) {
            catalog.updateAndGet(known ->
                    known.without(
                            old -> old.last() == file.last() && old.name().equals(file.name())));
        }
    }

    private void requireHeld() {
        if (!isHeld()) {
            throw new StoreException.Unavailable("another server has taken over the uploads");
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
