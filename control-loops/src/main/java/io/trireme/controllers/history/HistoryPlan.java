package io.trireme.controllers.history;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.PodTemplateHash;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Where a workload's present template stands in its history, and which revisions may go. */
final class HistoryPlan {
    /** The revision made last, or returned to last, comes last. */
    static final Comparator<ControllerRevision> OLDEST_FIRST =
            Comparator.comparingLong(HistoryPlan::number)
                    .thenComparing(revision -> created(revision))
                    .thenComparing(revision -> revision.getMetadata().getName());

    /** Names that are tried for one revision. */
    static final int COLLISIONS_MAX = 10;

    private static final int LIMIT_DEFAULT = 10;

    private HistoryPlan() {}

    /** Where a template stands among revisions. */
    sealed interface Place {
        /** The newest revision holds it. */
        record Newest(ControllerRevision revision) implements Place {}

        /** An earlier revision holds it: this is a rollback, and it gets a new number. */
        record Earlier(ControllerRevision revision, long number) implements Place {}

        /** No revision holds it yet; the next one has this number. */
        record Missing(long number) implements Place {}
    }

    /**
     * @param revisions oldest first
     */
    static Place place(List<ControllerRevision> revisions, PodTemplateSpec template) {
        if (revisions.isEmpty()) {
            return new Place.Missing(1);
        }
        ControllerRevision newest = revisions.getLast();
        Optional<ControllerRevision> equal =
                revisions.reversed().stream()
                        .filter(revision -> holds(revision, template))
                        .findFirst();
        long next = Math.min(number(newest), Long.MAX_VALUE - 1) + 1;
        if (equal.isEmpty()) {
            return new Place.Missing(next);
        }
        return equal.get().equals(newest)
                ? new Place.Newest(newest)
                : new Place.Earlier(equal.get(), next);
    }

    /** What a revision's name ends with; without collisions the hash of the template alone. */
    static String hash(PodTemplateSpec template, int collisions) {
        return PodTemplateHash.of(template, collisions == 0 ? null : collisions);
    }

    /**
     * The collisions so far, by the name of the template's revision: the step that made it may have
     * ended before it wrote the workload's status.
     *
     * @param counted by that status; it holds if the name tells of no more
     */
    static int collisions(ControllerRevision revision, PodTemplateSpec template, int counted) {
        String name = revision.getMetadata().getName();
        return collisionCounts(counted)
                .filter(collisions -> name.endsWith("-" + hash(template, collisions)))
                .findFirst()
                .orElse(counted);
    }

    /** The collision counts to try for a name, from the one in the status on. */
    static IntStream collisionCounts(int counted) {
        return IntStream.rangeClosed(counted, Counts.saturated(counted + COLLISIONS_MAX - 1L));
    }

    /** Whether a revision holds this template, however it is written. */
    static boolean holds(ControllerRevision revision, PodTemplateSpec template) {
        return PodTemplateHash.sameTemplate(TemplateData.template(revision), template);
    }

    /**
     * The oldest revisions that nothing uses, beyond those to keep.
     *
     * @param revisions oldest first
     * @param limit revisions to keep; absent means {@value #LIMIT_DEFAULT}, a negative one all
     * @param countsUsed whether revisions in use count towards the limit
     */
    static List<ControllerRevision> surplus(
            Collection<ControllerRevision> revisions,
            Predicate<ControllerRevision> used,
            Integer limit,
            boolean countsUsed) {
        int kept = limit == null ? LIMIT_DEFAULT : limit;
        List<ControllerRevision> unused = revisions.stream().filter(used.negate()).toList();
        int counted = countsUsed ? revisions.size() : unused.size();
        return kept < 0
                ? List.of()
                : unused.subList(0, Math.clamp(counted - kept, 0, unused.size()));
    }

    private static long number(ControllerRevision revision) {
        return Counts.orZero(revision.getRevision());
    }

    private static String created(ControllerRevision revision) {
        String time = revision.getMetadata().getCreationTimestamp();
        return time == null ? "" : time;
    }
}
