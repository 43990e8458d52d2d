package io.trireme.protection.archive;

import io.trireme.store.Revision;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of one archive, and what can be restored from them; pure. Segments may overlap, since
 * all servers see the same changes at the same revisions.
 *
 * @param files by their first revision. Of segments that begin together, the one with the last name
 *     comes first: if two clones upload at once, its writer keeps the directory
 */
record Catalog(List<ArchiveFile> files) {
    static final Catalog EMPTY = new Catalog(List.of());

    static final Comparator<ArchiveFile> BY_NAME =
            Comparator.comparingLong(ArchiveFile::last)
                    .thenComparingLong(ArchiveFile::after)
                    .thenComparing(ArchiveFile::time);

    /** A full backup and the segments that follow it without a gap. */
    record Chain(ArchiveFile full, List<ArchiveFile> segments) {
        ArchiveFile end() {
            return segments.isEmpty() ? full : segments.getLast();
        }

        /** This chain, up to the first file that is enough. */
        Chain until(Predicate<ArchiveFile> enough) {
            int count = 0;
            for (ArchiveFile end = full; count < segments.size() && !enough.test(end); count++) {
                end = segments.get(count);
            }
            return new Chain(full, segments.subList(0, count));
        }
    }

    Catalog {
        files =
                files.stream()
                        .sorted(
                                Comparator.comparingLong(ArchiveFile::after)
                                        .thenComparing(ArchiveFile::isSegment)
                                        .thenComparingLong(
                                                file -> file.isSegment() ? -file.last() : 0)
                                        .thenComparingLong(file ->
                                                (file.isSegment() ? -1 : 1)
                                                        * file.time().toEpochMilli()))
                        .toList();
    }

    Catalog with(ArchiveFile file) {
        return new Catalog(Stream.concat(files.stream(), Stream.of(file)).toList());
    }

    /** Replaces a file, or adds the new one if the old one is absent. */
    Catalog replacing(ArchiveFile old, ArchiveFile file) {
        var changed = new ArrayList<>(files);
        // The open segment, which changes with each block, is near the end.
        int index = changed.lastIndexOf(old);
        if (index >= 0) {
            changed.remove(index);
        }
        changed.add(file);
        return new Catalog(changed);
    }

    Catalog without(Predicate<ArchiveFile> unwanted) {
        return new Catalog(files.stream().filter(unwanted.negate()).toList());
    }

    List<ArchiveFile> all(ArchiveFile.Kind kind) {
        return files.stream().filter(file -> file.kind() == kind).toList();
    }

    Optional<ArchiveFile> findNewest(ArchiveFile.Kind kind) {
        return all(kind).reversed().stream().findFirst();
    }

    /** The segment with the last name. */
    Optional<ArchiveFile> findLastSegment() {
        return files.stream().filter(ArchiveFile::isSegment).max(BY_NAME);
    }

    /** The secrets that were current at a revision. */
    Optional<ArchiveFile> findSecrets(long revision) {
        return all(ArchiveFile.Kind.SECRETS).reversed().stream()
                .filter(file -> file.last() <= revision)
                .findFirst();
    }

    /**
     * The secrets that may serve a restore to a revision, the best first. Earlier ones than the
     * revision's own never do, since they may lack a key.
     */
    List<ArchiveFile> secretsForRestore(long revision) {
        long own =
                findMissingSecrets(revision)
                        .or(() -> findSecrets(revision))
                        .map(ArchiveFile::last)
                        .orElse(0L);
        List<ArchiveFile> usable =
                all(ArchiveFile.Kind.SECRETS).stream().filter(file -> file.last() >= own).toList();
        // Release 0.3.0, which recorded no keys, sealed some time after a change.
        return Stream.concat(
                        usable.reversed().stream().filter(file -> findKey(file.last()).isEmpty()),
                        usable.stream())
                .distinct()
                .toList();
    }

    /**
     * The first revision of a range, and each later one at which the secrets changed, even if their
     * file is gone.
     */
    SortedSet<Long> secretsBoundaries(long first, long last) {
        return Stream.of(ArchiveFile.Kind.SECRETS, ArchiveFile.Kind.SEALING)
                .flatMap(kind -> all(kind).stream())
                .map(ArchiveFile::last)
                .filter(revision -> first < revision && revision <= last)
                .collect(Collectors.toCollection(() -> new TreeSet<>(List.of(first))));
    }

    /** The secrets that a server wrote for a revision, if they are gone from its own archive. */
    Optional<ArchiveFile> findMissingSecrets(long revision) {
        long present = findSecrets(revision).map(ArchiveFile::last).orElse(-1L);
        return all(ArchiveFile.Kind.SEALING).reversed().stream()
                .filter(marker -> present < marker.last() && marker.last() <= revision)
                .findFirst()
                .map(marker -> marker.sibling(ArchiveFile.Kind.SECRETS));
    }

    /** The marker of the recovery key that sealed a revision; release 0.3.0 wrote none. */
    Optional<ArchiveFile> findKey(long revision) {
        return all(ArchiveFile.Kind.KEY).reversed().stream()
                .filter(file -> file.after() < revision)
                .findFirst();
    }

    /** The ids of the recovery keys that are known to have sealed these revisions. */
    List<String> keyIds(long first, long last) {
        return Stream.concat(
                        findKey(first).stream(),
                        all(ArchiveFile.Kind.KEY).stream()
                                .filter(file -> file.after() >= first && file.after() < last))
                .map(ArchiveFile::label)
                .distinct()
                .toList();
    }

    /** The newest revision in any file, whether it can be restored or not. */
    long lastRevision() {
        return files.stream()
                .filter(ArchiveFile::hasData)
                .mapToLong(ArchiveFile::last)
                .max()
                .orElse(0);
    }

    ArchiveTimes times() {
        return new ArchiveTimes(this);
    }

    long sizeBytes() {
        return files.stream().mapToLong(ArchiveFile::sizeBytes).sum();
    }

    /** The segments that continue after a revision, up to the first gap. */
    List<ArchiveFile> segmentsAfter(long revision) {
        var segments = new ArrayList<ArchiveFile>();
        long position = revision;
        for (ArchiveFile file : files) {
            if (file.isSegment() && file.after() <= position && file.last() > position) {
                segments.add(file);
                position = file.last();
            }
        }
        return segments;
    }

    Chain chain(ArchiveFile full) {
        return new Chain(full, segmentsAfter(full.last()));
    }

    /** A chain with the segments that later ones overlap too, in the order of their uploads. */
    Chain withOverlapped(Chain chain) {
        return new Chain(
                chain.full(),
                files.stream()
                        .filter(file ->
                                file.isSegment()
                                        && file.last() > chain.full().last()
                                        && file.last() <= chain.end().last())
                        .sorted(BY_NAME)
                        .toList());
    }

    /** The chain of the newest full backup that passes a test. */
    Optional<Chain> findChain(Predicate<ArchiveFile> test) {
        return all(ArchiveFile.Kind.FULL).reversed().stream()
                .filter(test)
                .findFirst()
                .map(this::chain);
    }

    /** The file that ends the newest chain. */
    Optional<ArchiveFile> findEnd() {
        return findChain(_ -> true).map(Chain::end);
    }

    /** The longest chains, oldest first. Changes are missing between any two. */
    List<Chain> chains() {
        var chains = new ArrayList<Chain>();
        for (ArchiveFile full : all(ArchiveFile.Kind.FULL)) {
            if (chains.isEmpty() || full.last() > chains.getLast().end().last()) {
                chains.add(chain(full));
            }
        }
        return chains;
    }

    List<ChangeHistory.Span> spans() {
        return chains().stream()
                .map(chain ->
                        new ChangeHistory.Span(
                                new Revision(chain.full().last()), chain.full().time(),
                                new Revision(chain.end().last()), chain.end().time()))
                .toList();
    }

    /**
     * The files that are not needed to reach back to an age, or exceed a size. The newest chain
     * always stays. Full backups come first, so an interrupted deletion leaves no broken chain.
     */
    List<ArchiveFile> planExpired(Predicate<ArchiveFile> tooOld, long sizeBytesMax) {
        List<ArchiveFile> fulls = all(ArchiveFile.Kind.FULL);
        int first = 0;
        while (first + 1 < fulls.size()
                && (tooOld.test(fulls.get(first + 1))
                        || without(before(fulls.get(first))).sizeBytes() > sizeBytesMax)) {
            first++;
        }
        return fulls.isEmpty()
                ? List.of()
                : files.stream()
                        .filter(before(fulls.get(first)))
                        .sorted(Comparator.comparing(ArchiveFile::kind))
                        .toList();
    }

    private Predicate<ArchiveFile> before(ArchiveFile full) {
        long secrets = findSecrets(full.last()).map(ArchiveFile::after).orElse(0L);
        long key = findKey(full.last()).map(ArchiveFile::after).orElse(0L);
        return file ->
                switch (file.kind()) {
                    case FULL ->
                            file.last() < full.last()
                                    || (file.last() == full.last()
                                            && file.time().isBefore(full.time()));
                    case CHANGES -> file.last() <= full.last();
                    case SECRETS, SEALING -> file.after() < secrets;
                    case KEY -> file.after() < key;
                    case JUMP, LINK -> file.after() < full.last();
                    case OPEN, UNSEALED -> false;
                };
    }

    /** Selects the files with values from before a revision. */
    static Predicate<ArchiveFile> purgedBy(long floor) {
        return file -> file.hasData() && file.after() < floor;
    }
}
