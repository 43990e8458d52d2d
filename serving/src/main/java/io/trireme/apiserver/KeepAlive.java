package io.trireme.apiserver;

import jdk.net.ExtendedSocketOptions;

import java.net.SocketOption;
import java.time.Duration;
import java.util.Map;

/**
 * TCP keepalive settings, which detect a peer that vanished from an idle connection. The kernel's
 * defaults would take more than two hours.
 *
 * @param idleSeconds of silence before the first probe
 * @param pauseSeconds between probes
 * @param probes unanswered probes after which the connection is closed
 */
public record KeepAlive(int idleSeconds, int pauseSeconds, int probes) {
    public static final KeepAlive DEFAULT = new KeepAlive(30, 10, 6);

    public KeepAlive {
        if (idleSeconds < 1 || pauseSeconds < 1 || probes < 1) {
            throw new IllegalArgumentException("times and probes must be positive");
        }
    }

    /** The time from the peer's last packet until the connection is closed. */
    public Duration silenceMax() {
        return Duration.ofSeconds(idleSeconds + (long) pauseSeconds * probes);
    }

    /** The options for a JDK socket, in addition to {@code SO_KEEPALIVE}. */
    public Map<SocketOption<Integer>, Integer> socketOptions() {
        return Map.of(
                ExtendedSocketOptions.TCP_KEEPIDLE, idleSeconds,
                ExtendedSocketOptions.TCP_KEEPINTERVAL, pauseSeconds,
                ExtendedSocketOptions.TCP_KEEPCOUNT, probes);
    }
}
