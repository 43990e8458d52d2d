package io.trireme.protection.archive;

import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The selection of one history from an off-site directory. A clone has a copy of the uploader's
 * claim, so its upload can arrive among the original's files, and revisions do not tell them apart.
 * The writer of the last segment keeps the directory, and the {@link Link}s lead back from there.
 */
record Lineage(ArchiveSource source, RecoveryKeys keys) {
    /** As {@link ArchiveSource#catalog}, without the files that would splice two histories. */
    Catalog catalog(long from) throws IOException {
        Catalog listed = source.catalog(from);
        if (!source.isSealed()) {
            return listed;
        }
        Set<String> bypassed = bypassedSegments(listed);
        Catalog kept =
                bypassed.isEmpty()
                        ? listed
                        : listed.without(file -> bypassed.contains(file.name()));
        for (ArchiveFile full : listed.all(ArchiveFile.Kind.FULL)) {
            if (full.last() >= from
                    && !isContinued(kept.withOverlapped(kept.chain(full)), bypassed)) {
                if (from > 0) {
                    // An older full backup takes its place, and needs older segments.
                    return catalog(0);
                }
                kept = kept.without(full::equals);
            }
        }
        return kept;
    }

    /** Reads a link only where segments overlap, which is rare. */
    private Set<String> bypassedSegments(Catalog listed) throws IOException {
        var bypassed = new HashSet<String>();
        var rest =
                new ArrayDeque<>(
                        listed.all(ArchiveFile.Kind.CHANGES).stream()
                                .sorted(Catalog.BY_NAME.reversed())
                                .toList());
        while (!rest.isEmpty()) {
            ArchiveFile segment = rest.remove();
            List<ArchiveFile> touching =
                    rest.stream().takeWhile(other -> other.last() >= segment.after()).toList();
            boolean overlaps =
                    touching.size() > 1
                            || touching.stream().anyMatch(other -> other.last() > segment.after());
            if (overlaps && !bypassed.contains(segment.name())) {
                findPrevious(segment)
                        .ifPresent(previous -> bypassed.addAll(rivals(previous, touching)));
            }
        }
        return bypassed;
    }

    /** The names of the other segments that reach as far as the one that a writer continued. */
    private static List<String> rivals(ArchiveFile continued, List<ArchiveFile> segments) {
        return segments.stream()
                .filter(other -> other.last() >= continued.last())
                .map(ArchiveFile::name)
                .filter(name -> !name.equals(continued.name()))
                .toList();
    }

    /** Whether a chain's segments are of its full backup's history, as far as that is recorded. */
    private boolean isContinued(Catalog.Chain chain, Set<String> bypassed) throws IOException {
        Optional<Link> link = Link.find(source, chain.full(), keys);
        if (link.isEmpty() || chain.segments().isEmpty()) {
            return true;
        }
        Optional<ArchiveFile> within = link.get().findPrevious();
        return within.filter(segment -> !bypassed.contains(segment.name())).isPresent()
                || findPrevious(chain.segments().getFirst())
                        .map(previous -> previous.name().equals(chain.full().name()))
                        .orElse(within.isEmpty());
    }

    private Optional<ArchiveFile> findPrevious(ArchiveFile segment) throws IOException {
        return Link.find(source, segment, keys).flatMap(Link::findPrevious);
    }

    /** The secrets that were uploaded for a revision, whether they are still there or not. */
    Optional<ArchiveFile> findSecrets(Catalog catalog, long revision) throws IOException {
        if (!source.isSealed()) {
            return Optional.empty();
        }
        for (ArchiveFile file : catalog.files()) {
            if (file.hasData()
                    && (file.last() == revision
                            || (file.after() < revision && revision < file.last()))) {
                Optional<ArchiveFile> named =
                        Link.find(source, file, keys).flatMap(link -> link.findSecrets(revision));
                if (named.isPresent()) {
                    return named;
                }
            }
        }
        return Optional.empty();
    }
}
