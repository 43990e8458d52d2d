package io.trireme.node.kubelet.probe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Probe;

import java.util.Optional;

/** The count of equal results in a row, against a probe's thresholds. */
final class ProbeStreak {
    private final int successThreshold;
    private final int failureThreshold;
    private boolean succeeding;
    private long length;

    ProbeStreak(Probe probe) {
        this.successThreshold = requireNonNullElse(probe.getSuccessThreshold(), 1);
        this.failureThreshold = requireNonNullElse(probe.getFailureThreshold(), 3);
    }

    /** Returns whether the container is healthy, or nothing while no threshold is reached. */
    Optional<Boolean> add(CheckResult.Outcome outcome) {
        if (outcome == CheckResult.Outcome.UNKNOWN) {
            return Optional.empty();
        }
        boolean success = outcome == CheckResult.Outcome.SUCCESS;
        length = success == succeeding ? length + 1 : 1;
        succeeding = success;
        return length >= (success ? successThreshold : failureThreshold)
                ? Optional.of(success)
                : Optional.empty();
    }
}
