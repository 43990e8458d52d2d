package io.trireme.protection.archive;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.StoreException;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The check that the store descends from what an archive holds. Each result is the reason why it
 * does not, or empty. The evidence off site is the position in a {@link Link}.
 */
record Continuity(Timeline timeline, LocalArchive files, Sealer sealer) {

    static final Set<Relation> LEFT =
            Set.of(Relation.ROLLED_BACK, Relation.FORKED, Relation.REPLACED);
    static final String ROLLED_BACK =
            "the store is older than its archive, as on a machine that was reverted or cloned";

    /** The link for a file with any of the changes that this server has seen. */
    byte[] link(List<ArchiveFile> builtOn) {
        return new Link(builtOn, timeline.position().text()).encode();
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
        Optional<String> fork = checkRevision(catalog);
        if (fork.isEmpty()) {
            fork = checkFull(source, catalog);
        }
        Optional<ArchiveFile> last = catalog.findLastSegment();
        if (fork.isPresent() || last.isEmpty()) {
            return fork;
        }
        RecoveryKeys keys = sealer.knownKeys();
        Optional<byte[]> content = source.findContent(last.get(), keys);
        if (content.isPresent()) {
            return Link.parse(content.get()).map(Link::position).flatMap(this::checkPosition);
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

    /**
     * How the store has left the history with which an archive ends, if it has. An empty store has
     * left none.
     */
    Optional<Relation> findDeparture(ArchiveSource source, Catalog catalog) throws IOException {
        Optional<ArchiveFile> end = catalog.findEnd();
        if (end.isEmpty() || timeline.store().history().current().entries() == 0) {
            return Optional.empty();
        }
        return Link.find(source, end.get(), sealer.knownKeys())
                .map(link -> compare(link.position()))
                .filter(LEFT::contains);
    }

    /** A full backup that starts a chain has no segment that vouches for it. */
    private Optional<String> checkFull(ArchiveSource source, Catalog catalog) throws IOException {
        Optional<ArchiveFile> full = catalog.findNewest(ArchiveFile.Kind.FULL);
        return full.isEmpty()
                ? Optional.empty()
                : Link.find(source, full.get(), sealer.knownKeys())
                        .map(Link::position)
                        .flatMap(this::checkPosition);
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
