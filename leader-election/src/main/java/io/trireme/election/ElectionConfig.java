package io.trireme.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * The configuration of one candidate in an election.
 *
 * @param identity the candidate's name, such as its server's; each term adds a unique suffix
 * @param leaseDuration how long others wait after the last renewal they saw; whole seconds
 * @param renewDeadline a leader that could not renew for this long stops
 * @param retryPeriod the interval between renewals, and between checks of another holder's lease
 * @param rivals hints about the other candidates
 */
public record ElectionConfig(
        String namespace,
        String leaseName,
        String identity,
        Duration leaseDuration,
        Duration renewDeadline,
        Duration retryPeriod,
        Rivals rivals) {
    public static final Duration LEASE_DURATION = Duration.ofSeconds(8);
    public static final Duration RENEW_DEADLINE = Duration.ofSeconds(6);
    public static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    public ElectionConfig {
        requireNotEmpty(namespace, "namespace");
        requireNotEmpty(leaseName, "lease name");
        requireNotEmpty(identity, "identity");
        if (leaseDuration.toSeconds() < 1
                || !leaseDuration.equals(Duration.ofSeconds(leaseDuration.toSeconds()))) {
            throw new IllegalArgumentException(
                    "lease duration must be whole seconds: " + leaseDuration);
        }
        if (renewDeadline.compareTo(leaseDuration) >= 0) {
            throw new IllegalArgumentException(
                    "renew deadline "
                            + renewDeadline
                            + " not below lease duration "
                            + leaseDuration);
        }
        if (!retryPeriod.isPositive() || retryPeriod.compareTo(renewDeadline) >= 0) {
            throw new IllegalArgumentException(
                    "retry period " + retryPeriod + " not below renew deadline " + renewDeadline);
        }
        requireNonNull(rivals, "rivals");
    }

    /** A candidate with the default times: 8 s, 6 s, 1 s. */
    public static ElectionConfig of(String namespace, String leaseName, String identity) {
        return new ElectionConfig(
                namespace,
                leaseName,
                identity,
                LEASE_DURATION,
                RENEW_DEADLINE,
                RETRY_PERIOD,
                Rivals.UNKNOWN);
    }

    private static void requireNotEmpty(String value, String what) {
        if (requireNonNull(value, what).isEmpty()) {
            throw new IllegalArgumentException(what + " is empty");
        }
    }
}
