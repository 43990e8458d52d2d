package io.trireme.scheduler.framework;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;

/** The profiles, extenders and backoff of a scheduler. The first profile sorts the queue. */
public record SchedulerPolicy(
        List<Profile> profiles,
        List<Extender> extenders,
        Duration podInitialBackoff,
        Duration podMaxBackoff) {
    public SchedulerPolicy {
        profiles = List.copyOf(profiles);
        extenders = List.copyOf(extenders);
        if (profiles.isEmpty()) {
            throw new IllegalArgumentException("a scheduler needs at least one profile");
        }
        var names = new HashSet<String>();
        for (Profile profile : profiles) {
            if (!names.add(profile.schedulerName())) {
                throw new IllegalArgumentException(
                        "duplicate profile with scheduler name \"" + profile.schedulerName() + '"');
            }
        }
        if (!podInitialBackoff.isPositive() || podMaxBackoff.compareTo(podInitialBackoff) < 0) {
            throw new IllegalArgumentException(
                    "the initial pod backoff must be positive and at most the maximum");
        }
    }

    /** No extenders, and Kubernetes' backoff from 1 s to 10 s. */
    public static SchedulerPolicy of(Profile... profiles) {
        return new SchedulerPolicy(
                List.of(profiles), List.of(), Duration.ofSeconds(1), Duration.ofSeconds(10));
    }
}
