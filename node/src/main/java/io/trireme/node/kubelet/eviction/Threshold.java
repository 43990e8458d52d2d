package io.trireme.node.kubelet.eviction;

import java.time.Duration;
import java.util.Optional;

/**
 * The level of a signal below which pods are evicted.
 *
 * @param gracePeriod how long the signal must stay below a soft threshold; empty for a hard one
 * @param minimumReclaim how far above the level the signal must rise before eviction stops
 */
public record Threshold(
        Signal signal, Level level, Optional<Duration> gracePeriod, Level minimumReclaim) {
    boolean isHard() {
        return gracePeriod.isEmpty();
    }
}
