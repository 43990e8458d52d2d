package io.trireme.protection.archive;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The division of an archive's chains by the recovery keys that a restore needs, and where the
 * clock went back; pure.
 *
 * @param sealed whether all files are sealed, as off site, or only the secrets
 */
record Stretches(String url, Catalog catalog, boolean sealed) {
    List<ArchiveSource.Stretch> all() {
        List<Long> steps =
                catalog.times().jumps().stream()
                        .filter(jump -> jump.length().isNegative())
                        .map(jump -> jump.after() + 1)
                        .toList();
        var changes = new TreeSet<>(steps);
        catalog.all(ArchiveFile.Kind.KEY).forEach(marker -> changes.add(marker.after() + 1));
        catalog.all(ArchiveFile.Kind.FULL).forEach(full -> changes.add(full.last()));
        var stretches = new ArrayList<ArchiveSource.Stretch>();
        for (Catalog.Chain chain : catalog.chains()) {
            long first = chain.full().last();
            for (long next : changes.subSet(first + 1, chain.end().last() + 1)) {
                if (steps.contains(next) || !keyIds(next).equals(keyIds(first))) {
                    stretches.add(stretch(chain, first, next - 1));
                    first = next;
                }
            }
            stretches.add(stretch(chain, first, chain.end().last()));
        }
        return stretches;
    }

    private ArchiveSource.Stretch stretch(Catalog.Chain chain, long first, long last) {
        return new ArchiveSource.Stretch(
                url, first, timeOf(chain, first), last, timeOf(chain, last), keyIds(first));
    }

    private static Instant timeOf(Catalog.Chain chain, long revision) {
        return chain.until(file -> file.last() >= revision).end().time();
    }

    private List<String> keyIds(long revision) {
        long first =
                sealed
                        ? catalog.findChain(full -> full.last() <= revision)
                                .orElseThrow()
                                .full()
                                .last()
                        : revision;
        return catalog.findKey(first).isEmpty() ? List.of() : catalog.keyIds(first, revision);
    }
}
