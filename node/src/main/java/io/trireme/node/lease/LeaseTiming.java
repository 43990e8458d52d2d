package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.NodeAgentNames;

import java.time.Duration;

/**
 * The pace of a node's heartbeat.
 *
 * @param duration written into the Lease. The controller gives a node a short grace period only if
 *     this is as short
 * @param timeout of one renewal, so that a server that hangs costs one heartbeat and not all
 */
public record LeaseTiming(Duration duration, Duration period, Duration timeout) {
    public static final LeaseTiming STANDARD =
            new LeaseTiming(
                    Duration.ofSeconds(NodeLease.DURATION_SECONDS),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(10));

    private static final int SECONDS_MIN = 4;

    /** The pace that the node lifecycle controller asks for in the Node's annotation. */
    public static LeaseTiming of(Node node) {
        String seconds =
                node.getMetadata()
                        .getAnnotations()
                        .getOrDefault(NodeAgentNames.LEASE_DURATION_ANNOTATION, "");
        if (!seconds.matches("[0-9]{1,2}")
                || Integer.parseInt(seconds) >= NodeLease.DURATION_SECONDS) {
            return STANDARD;
        }
        var duration = Duration.ofSeconds(Math.max(SECONDS_MIN, Integer.parseInt(seconds)));
        return new LeaseTiming(
                duration, duration.dividedBy(8), duration.multipliedBy(3).dividedBy(8));
    }
}
