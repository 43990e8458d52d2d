package io.trireme.scheduler;

import static java.util.Objects.requireNonNull;

import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.plugins.DefaultPlugins;

/**
 * The configuration of a scheduler.
 *
 * @param schedulerName the source of the election's Events, and the name of the default profile
 * @param bindingsMax how many bindings are written at the same time
 * @param policy pods that name none of its profiles are left alone
 */
public record SchedulerConfig(
        String schedulerName, int bindingsMax, ElectionConfig election, SchedulerPolicy policy) {
    public static final String DEFAULT_NAME = Profile.DEFAULT_NAME;
    public static final String LEASE = "kube-scheduler";
    private static final int BINDINGS_MAX = 64;

    public SchedulerConfig {
        requireNonNull(schedulerName, "schedulerName");
        requireNonNull(election, "election");
        requireNonNull(policy, "policy");
        if (bindingsMax < 1) {
            throw new IllegalArgumentException("bindingsMax " + bindingsMax);
        }
    }

    /** One profile with the default plugins. */
    public SchedulerConfig(String schedulerName, int bindingsMax, ElectionConfig election) {
        this(
                schedulerName,
                bindingsMax,
                election,
                SchedulerPolicy.of(DefaultPlugins.registry().defaultProfile(schedulerName)));
    }

    public static SchedulerConfig of(ElectionConfig election) {
        return new SchedulerConfig(DEFAULT_NAME, BINDINGS_MAX, election);
    }

    public SchedulerConfig withPolicy(SchedulerPolicy other) {
        return new SchedulerConfig(schedulerName, bindingsMax, election, other);
    }
}
