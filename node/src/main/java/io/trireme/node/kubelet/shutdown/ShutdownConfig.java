package io.trireme.node.kubelet.shutdown;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The time that pods get when the machine shuts down.
 *
 * @param gracePeriod in total; zero disables graceful node shutdown
 * @param criticalPods the last part of it, for critical pods
 */
public record ShutdownConfig(Duration gracePeriod, Duration criticalPods) {
    public ShutdownConfig {
        if (criticalPods.compareTo(gracePeriod) > 0) {
            throw new IllegalArgumentException(
                    "--shutdown-grace-period-critical-pods must not be longer than --shutdown-grace-period");
        }
    }

    /** The periods cut to the delay that logind grants. Regular pods give up their time first. */
    ShutdownConfig within(Duration delay) {
        return new ShutdownConfig(
                Collections.min(List.of(gracePeriod, delay)),
                Collections.min(List.of(criticalPods, delay)));
    }
}
