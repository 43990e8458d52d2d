package io.trireme.scheduler.plugins.defaultpreemption;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * A node that fits the preemptor once its victims are gone.
 *
 * @param victims at least one; kept with the most important first
 * @param pdbViolations the number of victims that their disruption budgets do not allow
 */
record Candidate(String node, List<Victim> victims, long pdbViolations) {
    /** Kubernetes' order. */
    static final Comparator<Candidate> BEST_FIRST =
            Comparator.comparingLong(Candidate::pdbViolations)
                    .thenComparingInt(candidate -> candidate.victims().getFirst().priority())
                    .thenComparingLong(Candidate::prioritySum)
                    .thenComparingInt(candidate -> candidate.victims().size())
                    .thenComparing(Candidate::earliestStart, Comparator.reverseOrder());

    Candidate {
        victims = victims.stream().sorted(Victim.MOST_IMPORTANT_FIRST).toList();
    }

    /** Priorities are shifted, so that a victim of negative priority does not lower the sum. */
    private long prioritySum() {
        return victims.stream().mapToLong(one -> (long) one.priority() - Integer.MIN_VALUE).sum();
    }

    /** Among the victims of the highest priority. */
    private Instant earliestStart() {
        return victims.getFirst().started();
    }

    /** The victims that remain to be deleted. */
    List<Victim> running() {
        return victims.stream().filter(victim -> !victim.terminating()).toList();
    }
}
