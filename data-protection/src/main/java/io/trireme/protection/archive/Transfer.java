package io.trireme.protection.archive;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.store.ClusterVersion;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * The copying of a server's archive to the off-site directory, under one claim. It has no queue:
 * each step compares the two catalogs. Markers and secrets go before the data that needs them. One
 * thread calls {@link #sendNext}, and another {@link #sendFull}.
 */
final class Transfer {
    private static final int SEGMENT_BYTES = 4 << 20;

    /** The result of one step. */
    enum Outcome {
        IDLE,
        CAUGHT_UP,
        MORE,
        /** A full backup was sent in place of changes that this server no longer has. */
        GAP
    }

    private final ArchiveParts parts;
    private final Follower follower;
    private final OffSite remote;

    // The own secrets that were sent last, and their copy off site.
    private Optional<ArchiveFile> secretsSent = Optional.empty();
    private Optional<ArchiveFile> secretsCopy = Optional.empty();

    Transfer(ArchiveParts parts, Follower follower, OffSite remote) {
        this.parts = parts;
        this.follower = follower;
        this.remote = remote;
    }

    OffSite remote() {
        return remote;
    }

    private Catalog unpurged(Catalog catalog) {
        return catalog.without(Catalog.purgedBy(parts.purgeFloor().get().value()));
    }

    /** The end of the newest chain, if the present recovery key alone restores it. */
    Optional<ArchiveFile> findRestorableEnd() {
        Catalog there = unpurged(remote.catalog());
        return parts.sealer()
                .findKey()
                .flatMap(key -> findMarker(there, key))
                .flatMap(marker -> there.findChain(full -> full.last() >= marker.last()))
                .map(Catalog.Chain::end);
    }

    private static Optional<ArchiveFile> findMarker(Catalog catalog, RecoveryKey key) {
        return catalog.findNewest(ArchiveFile.Kind.KEY)
                .filter(marker -> marker.label().equals(key.id()));
    }

    /** Sends the next changes, or the full backup that starts a chain. */
    Outcome sendNext() throws IOException, InterruptedException {
        // The catalog is read first, so a purge or a failed sealing that it includes is noticed.
        Catalog own = unpurged(parts.files().catalog());
        RecoveryKey key = parts.sealer().requireKey();
        Optional<ArchiveFile> marker = findMarker(own, key);
        long sent = unpurged(remote.catalog()).findEnd().map(ArchiveFile::last).orElse(0L);
        if (marker.isEmpty() || own.lastRevision() <= sent) {
            return Outcome.IDLE;
        }
        remote.listIfChanged();
        Optional<ArchiveFile> end = unpurged(remote.catalog()).findEnd();
        if (end.isPresent() && !own.segmentsAfter(end.get().last()).isEmpty()) {
            return sendChanges(own, end.get(), key);
        }
        Optional<ArchiveFile> full =
                own.findNewest(ArchiveFile.Kind.FULL)
                        .filter(file -> file.last() > end.map(ArchiveFile::last).orElse(0L));
        if (full.isEmpty()) {
            return Outcome.IDLE;
        }
        if (full.get().last() < marker.get().last()) {
            takeFullFrom(marker.get().last());
            return Outcome.IDLE;
        }
        if (end.isPresent()) {
            sendJump(end.get(), full.get().time(), key);
        }
        long revision = full.get().last();
        var builtOn = new ArrayList<ArchiveFile>();
        // Segments may have outlived their full backup. They continue this one, but cannot name it.
        remote.catalog()
                .findLastSegment()
                .filter(last -> last.last() > revision)
                .ifPresent(builtOn::add);
        builtOn.addAll(sendKeys(own, revision, revision, full.get().time(), key));
        copyFull(full.get(), builtOn, key);
        return end.isPresent() ? Outcome.GAP : Outcome.MORE;
    }

    private void takeFullFrom(long revision) throws IOException, InterruptedException {
        if (parts.store().status().revision().value() >= revision) {
            follower.takeFull();
        }
    }

    /** Sends the blocks that follow the off-site end as one segment. */
    private Outcome sendChanges(Catalog own, ArchiveFile end, RecoveryKey key)
            throws IOException, InterruptedException {
        List<ArchiveFile> segments = own.segmentsAfter(end.last());
        var out = new ByteArrayOutputStream();
        List<Block> blocks = readBlocks(segments, end.last(), out);
        Block last = blocks.getLast();
        var builtOn = new ArrayList<>(List.of(verified(end)));
        sendJump(end, blocks.getFirst().time(), key);
        builtOn.addAll(sendKeys(own, end.last() + 1, last.last(), last.time(), key));
        out.write(parts.continuity().link(builtOn));
        byte[] bytes = out.toByteArray();
        var file =
                new ArchiveFile(
                        ArchiveFile.Kind.CHANGES,
                        blocks.getFirst().after(),
                        last.last(),
                        last.time(),
                        bytes.length);

        remote.upload(file, key, () -> new ByteArrayInputStream(bytes));
        return last.last() >= segments.getLast().last() ? Outcome.CAUGHT_UP : Outcome.MORE;
    }

    /**
     * Of the segments that end together, only the one with the last name was compared with the
     * store.
     */
    private ArchiveFile verified(ArchiveFile end) {
        return remote.catalog()
                .findLastSegment()
                .filter(last -> end.isSegment() && last.last() == end.last())
                .orElse(end);
    }

    /** Writes a segment of the blocks after a revision, as far as they have one cluster version. */
    private List<Block> readBlocks(
            List<ArchiveFile> segments, long after, ByteArrayOutputStream out)
            throws IOException, InterruptedException {
        var blocks = new ArrayList<Block>();
        ClusterVersion version = null;
        for (ArchiveFile segment : segments) {
            try (SegmentReader reader = parts.files().read(segment)) {
                while (reader.next()) {
                    Block block = reader.block();
                    if (blocks.isEmpty()
                            ? block.last() > after
                            : block.after() == blocks.getLast().last()) {
                        if (blocks.isEmpty()) {
                            version = reader.version();
                            out.write(SegmentReader.header(version));
                        } else if (out.size() >= SEGMENT_BYTES
                                || !reader.version().equals(version)
                                || ClockJump.isJump(blocks.getLast().time(), block.time())) {
                            return blocks;
                        }
                        out.write(reader.stored());
                        blocks.add(block);
                    }
                }
            } catch (DamagedFileException | FileNotFoundException e) {
                replace(segment);
                throw e;
            }
        }
        return blocks;
    }

    /** A segment that cannot be read would hold up all later ones; a new chain goes around it. */
    private void replace(ArchiveFile segment) throws IOException, InterruptedException {
        if (segment.kind() == ArchiveFile.Kind.CHANGES) {
            follower.takeFull();
            parts.files().delete(List.of(segment));
        } else {
            follower.restart();
        }
    }

    /**
     * Sends the key's marker and the secrets for the revisions from {@code first} to {@code last}.
     * Returns those secrets, as they are named off site.
     */
    private List<ArchiveFile> sendKeys(
            Catalog own, long first, long last, Instant time, RecoveryKey key) throws IOException {
        if (findMarker(remote.catalog(), key).isEmpty()) {
            long after = Math.max(first - 1, remote.catalog().lastRevision());
            long alone = Math.max(after + 1, findMarker(own, key).orElseThrow().last());
            secretsSent = Optional.empty();
            remote.mark(
                    new ArchiveFile(ArchiveFile.Kind.KEY, after, alone, time, 0, key.id()), key);
        }
        if (remote.catalog()
                .findNewest(ArchiveFile.Kind.SECRETS)
                .filter(file -> secretsCopy.map(ArchiveFile::name).equals(Optional.of(file.name())))
                .isEmpty()) {
            secretsSent = Optional.empty();
        }
        var sent = new LinkedHashSet<ArchiveFile>();
        for (long from : own.secretsBoundaries(first, last)) {
            ArchiveFile secrets =
                    own.secretsForRestore(from).stream()
                            .findFirst()
                            .orElseThrow(() ->
                                    new IOException("this server's archive has no sealed secrets"));
            sent.add(sendSecrets(secrets, from, key));
        }
        return List.copyOf(sent);
    }

    /** The off-site archive has jumps of its own, since the uploaders' clocks may differ. */
    private void sendJump(ArchiveFile end, Instant next, RecoveryKey key) throws IOException {
        Optional<ClockJump> jump = ClockJump.find(end, next);
        if (jump.isPresent()) {
            remote.mark(jump.get().marker(), key);
        } else {
            remote.deleteUnusedJumps();
        }
    }

    private ArchiveFile sendSecrets(ArchiveFile own, long from, RecoveryKey key)
            throws IOException {
        if (!secretsSent.equals(Optional.of(own))) {
            var copy = new ArchiveFile(own.kind(), from, from, own.time(), own.sizeBytes());
            copy(own, copy, key);
            secretsSent = Optional.of(own);
            secretsCopy = Optional.of(copy);
        }
        return secretsCopy.orElseThrow();
    }

    /**
     * Sends a newer full backup within the chain, and takes one if a new recovery key has none.
     * Returns whether it sent one.
     */
    boolean sendFull() throws IOException, InterruptedException {
        RecoveryKey key = parts.sealer().requireKey();
        Catalog there = unpurged(remote.catalog());
        Optional<Catalog.Chain> chain = there.findChain(_ -> true);
        Optional<ArchiveFile> marker = findMarker(there, key);
        if (chain.isEmpty() || marker.isEmpty()) {
            return false;
        }
        long sent = chain.get().full().last();
        // Before a jump, the times there may be another clock's.
        long earliest =
                Math.max(
                        marker.get().last(),
                        there.findNewest(ArchiveFile.Kind.JUMP)
                                .map(jump -> jump.after() + 1)
                                .orElse(0L));
        List<ArchiveFile> newer =
                parts.files().catalog().all(ArchiveFile.Kind.FULL).stream()
                        .filter(file -> file.last() > sent && file.last() >= earliest)
                        .toList();
        if (newer.isEmpty() && sent < marker.get().last()) {
            takeFullFrom(earliest);
        }
        // Not before the changes up to it, which would be left out.
        Optional<ArchiveFile> full =
                newer.reversed().stream()
                        .filter(file -> file.last() <= chain.get().end().last())
                        .findFirst();
        if (full.isPresent()) {
            copyFull(
                    full.get(), remote.requireContinued().findLastSegment().stream().toList(), key);
        }
        return full.isPresent();
    }

    private void copyFull(ArchiveFile full, List<ArchiveFile> builtOn, RecoveryKey key)
            throws IOException {
        byte[] link = parts.continuity().link(builtOn);
        remote.upload(Link.fileOf(full, link.length), key, () -> new ByteArrayInputStream(link));
        copy(full, full, key);
    }

    private void copy(ArchiveFile own, ArchiveFile target, RecoveryKey key) throws IOException {
        if (Files.notExists(parts.files().path(own))) {
            follower.restart();
        }
        remote.upload(target, key, () -> Files.newInputStream(parts.files().path(own)));
    }
}
