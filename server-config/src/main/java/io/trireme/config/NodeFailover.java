package io.trireme.config;

import java.time.Duration;
import java.util.Optional;

/** The preset {@code node-failover}, and the default tolerations of new pods, which it sets. */
public record NodeFailover(
        Optional<Duration> fastGracePeriod, int notReadySeconds, int unreachableSeconds) {
    static final NodeFailover STANDARD = new NodeFailover(Optional.empty(), 300, 300);

    /**
     * An agent needs up to 5 s to leave a silent server. A node that is not ready still runs its
     * pods.
     */
    private static final NodeFailover FAST =
            new NodeFailover(Optional.of(Duration.ofSeconds(8)), 30, 2);

    static NodeFailover load(Settings settings) {
        String name = settings.text("node-failover", "standard");
        NodeFailover preset =
                switch (name) {
                    case "standard" -> STANDARD;
                    case "fast" -> FAST;
                    default ->
                            throw new ConfigException(
                                    "node-failover is \""
                                            + name
                                            + "\", but must be standard or fast");
                };
        return new NodeFailover(
                preset.fastGracePeriod,
                settings.number(
                        "default-not-ready-toleration-seconds",
                        preset.notReadySeconds,
                        0,
                        Integer.MAX_VALUE),
                settings.number(
                        "default-unreachable-toleration-seconds",
                        preset.unreachableSeconds,
                        0,
                        Integer.MAX_VALUE));
    }
}
