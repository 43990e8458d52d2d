package io.trireme.scheduler.extender;

import java.time.Duration;
import java.util.Set;

/**
 * The configuration of one extender.
 *
 * @param urlPrefix without a trailing slash
 * @param timeout of a whole call, including the response body
 * @param nodeCacheCapable whether it gets names of nodes and uids of pods instead of objects
 * @param managedResources it sees only pods that use one of these; all pods if empty
 */
public record ExtenderConfig(
        String urlPrefix,
        Verbs verbs,
        long weight,
        Duration timeout,
        boolean nodeCacheCapable,
        Set<String> managedResources,
        boolean ignorable) {
    /** The path of each call below the prefix; empty if the extender lacks it. */
    public record Verbs(String filter, String prioritize, String preempt, String bind) {}

    public ExtenderConfig {
        managedResources = Set.copyOf(managedResources);
    }
}
