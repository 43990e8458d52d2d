package io.trireme.protection.archive;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One of several archives below a URL, among which a restore must choose. */
record Candidate(String directory, ArchiveUrl url, Optional<Origin> origin, Catalog catalog) {
    /**
     * Returns the archive that succeeds all others.
     *
     * @throws ConfigException with the list of all, if none does
     */
    static Candidate choose(ArchiveUrl parent, List<Candidate> all, Consumer<String> notes) {
        for (Candidate one : all) {
            List<Candidate> others = all.stream().filter(other -> !other.equals(one)).toList();
            if (one.catalog.findEnd().isPresent() && others.stream().allMatch(one::succeeds)) {
                notes.accept(
                        "%s has %d archives. Reading the one that succeeds the others:%s%nFor an earlier moment, or for writes that the cluster has lost, name another:%s"
                                .formatted(
                                        parent,
                                        all.size(),
                                        describe(List.of(one)),
                                        describe(others)));
                return one;
            }
        }
        throw new ConfigException(
                "%s has the archives of %d clusters or servers, and none succeeds all others. Nothing was changed. Repeat the command with one of them:%s"
                        .formatted(parent, all.size(), describe(all)));
    }

    /** An archive that was written after this one began belongs to a cluster that lived on. */
    private boolean succeeds(Candidate other) {
        return origin.map(own -> own.predecessors().get(other.directory))
                        .filter(last -> other.catalog.lastRevision() <= last)
                        .isPresent()
                || other.wasAbandonedBefore(this);
    }

    /** An archive without data cannot be compared, so a later one might not list it. */
    private boolean wasAbandonedBefore(Candidate later) {
        return catalog.lastRevision() == 0
                && origin.filter(own -> !own.predecessors().containsKey(later.directory))
                        .flatMap(own -> later.origin.filter(its -> own.time().isBefore(its.time())))
                        .isPresent();
    }

    private static String describe(List<Candidate> candidates) {
        var text = new StringBuilder();
        for (Candidate one : candidates) {
            text.append("\n  ")
                    .append(one.url)
                    .append("\n    ")
                    .append(
                            one.catalog
                                    .findEnd()
                                    .map(end ->
                                            "ends at "
                                                    + end.time()
                                                    + " with revision "
                                                    + end.last())
                                    .orElse("has no full backup"));
            one.origin.ifPresent(origin -> text.append("; ").append(origin.describe()));
        }
        return text.toString();
    }
}
