package io.trireme.store.health;

import java.util.List;

/** The voters that have a current report, as replacements for an unhealthy member. */
record Voters(List<HealthReport> reports, int quorum) {
    /** A voter that is slow or on probation is still better than a stalled member. */
    List<HealthReport> replacements(boolean forStalled) {
        return reports.stream()
                .filter(one ->
                        one.symptom().isEmpty() || (forStalled && !Signal.isStalled(one.delays())))
                .toList();
    }

    boolean canReplace(boolean stalled) {
        return replacements(stalled).size() >= quorum;
    }
}
