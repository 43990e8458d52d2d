package io.trireme.controllers.fence;

import io.trireme.client.lease.FenceDeclaration;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * The time for which one leader has seen a node's Lease unchanged. It may be too short, but is
 * never too long.
 *
 * @param version the Lease's resourceVersion, which a revocation must have as its precondition
 * @param checked the time of the last observation, on a monotonic clock
 */
public record SilenceState(String version, Instant checked, Duration length) {
    /** The period at which the Lease must be observed. */
    public static final Duration CHECK_PERIOD = Duration.ofSeconds(1);

    /** After a pause of the control plane, the nodes get the time to renew that they had before. */
    private static final Duration STEP_MAX = CHECK_PERIOD.multipliedBy(2);

    /**
     * @param now read after the version
     */
    public static SilenceState begin(String version, Instant now) {
        return new SilenceState(version, now, Duration.ZERO);
    }

    public SilenceState observe(String currentVersion, Instant now) {
        if (!currentVersion.equals(version)) {
            return begin(currentVersion, now);
        }
        Duration step = Collections.min(List.of(Duration.between(checked, now), STEP_MAX));
        return new SilenceState(version, now, length.plus(step));
    }

    /**
     * The time left until the declared pods have certainly stopped; not positive once they have.
     */
    public Duration untilStopped(FenceDeclaration declaration) {
        return declaration.stoppedAfter().minus(length);
    }
}
