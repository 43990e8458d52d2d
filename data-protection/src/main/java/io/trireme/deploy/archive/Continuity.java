package io.trireme.deploy.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.deploy.pki.RecoveryKeys;
import io.trireme.deploy.timeline.Timeline;
import io.trireme.store.StoreException;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The check that the store descends from what an archive holds. Each result is the reason why it
 * does not, or empty. The evidence off site is a position behind each segment's last block, where
 * readers of changes never look.
 */
record Continuity(Timeline timeline, LocalArchive files, Sealer sealer) {
    private static final String TRAILER = "\ntrireme-position ";
    private static final int TRAILER_BYTES_MAX = 1024;
    private static final String ROLLED_BACK =
            "the store is older than its archive, as on a machine that was reverted or cloned";

    /** The end of an off-site segment with any of the changes that this server has seen. */
    byte[] trailer() {
        return (TRAILER + timeline.position().text()).getBytes(ISO_8859_1);
    }

    /** Evidence that is damaged proves nothing. */
    Relation compare(String position) {
        try {
            return Position.parse(position).map(timeline::compare).orElse(Relation.UNKNOWN);
        } catch (IllegalArgumentException _) {
            return Relation.UNKNOWN;
        }
    }

    Optional<String> checkPosition(String position) {
        return switch (compare(position)) {
            case CONTINUES, UNKNOWN -> Optional.empty();
            case UNCONFIRMED ->
                    throw new StoreException.Unavailable("no quorum confirms the store's history");
            case ROLLED_BACK -> Optional.of(ROLLED_BACK);
            case FORKED ->
                    Optional.of(
                            "the store has other changes than its archive, as on a machine that was reverted or cloned");
            case UNRELATED, REPLACED, SUPERSEDED ->
                    Optional.of("the store was emptied or replaced");
        };
    }

    /** The only check that an archive of release 0.3.0 allows. */
    Optional<String> checkRevision(Catalog catalog) {
        return catalog.lastRevision() > timeline.store().currentRevision().value()
                ? Optional.of(ROLLED_BACK)
                : Optional.empty();
    }

    Optional<String> checkOffSite(ArchiveSource source, Catalog catalog) throws IOException {
        Optional<String> byRevision = checkRevision(catalog);
        Optional<ArchiveFile> last = catalog.findLastSegment();
        if (byRevision.isPresent() || last.isEmpty()) {
            return byRevision;
        }
        RecoveryKeys keys = sealer.knownKeys();
        Optional<byte[]> content = source.findContent(last.get(), keys);
        if (content.isPresent()) {
            return checkPosition(positionIn(content.get()));
        }
        if (endsWithOwnBlock(last.get())) {
            return Optional.empty();
        }
        Optional<String> expected =
                catalog.findKey(last.get().last())
                        .map(ArchiveFile::label)
                        .filter(id -> keys.find(id).isEmpty() && sealer.expectsKey(id));
        if (expected.isPresent()) {
            throw new IOException(
                    "it waits for the rotation to bring the recovery key " + expected.get());
        }
        return Optional.of(
                "the archive's last file is damaged, or sealed with a recovery key that this server lacks");
    }

    private static String positionIn(byte[] segment) {
        int length = Math.min(segment.length, TRAILER_BYTES_MAX);
        String tail = new String(segment, segment.length - length, length, ISO_8859_1);
        int start = tail.lastIndexOf(TRAILER);
        return start < 0 ? "" : tail.substring(start + TRAILER.length());
    }

    /** Whether this server has a block with a file's last revision and millisecond. */
    private boolean endsWithOwnBlock(ArchiveFile file) throws IOException {
        List<ArchiveFile> own = files.catalog().segmentsAfter(file.last() - 1);
        if (own.isEmpty()) {
            return false;
        }
        try (SegmentReader reader = files.read(own.getFirst())) {
            while (reader.next()) {
                if (reader.block().last() == file.last()) {
                    return reader.block().time().equals(file.time());
                }
            }
            return false;
        } catch (DamagedFileException | FileNotFoundException _) {
            return false;
        }
    }
}
