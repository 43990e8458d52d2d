package io.trireme.apiserver;

import jdk.net.ExtendedSocketOptions;

import java.net.SocketOption;
import java.time.Duration;
import java.util.Map;

/**
 * How TCP finds out that the peer of a quiet connection is gone without a word. The kernel's own
 * times would take more than two hours.
 *
 * @param idleSeconds of silence until the first probe
 * @param pauseSeconds between probes
 * @param probes that may stay unanswered
 */
public record KeepAlive(int idleSeconds, int pauseSeconds, int probes) {
    public static final KeepAlive DEFAULT = new KeepAlive(30, 10, 6);

    public KeepAlive {
        if (idleSeconds < 1 || pauseSeconds < 1 || probes < 1) {
            throw new IllegalArgumentException("times and probes must be positive");
        }
    }

    /** From the peer's last sign of life to the connection's end. */
    public Duration silenceMax() {
        return Duration.ofSeconds(idleSeconds + (long) pauseSeconds * probes);
    }

    /** For a socket of the JDK, beside {@code SO_KEEPALIVE}; in any order. */
    public Map<SocketOption<Integer>, Integer> socketOptions() {
        return Map.of(
                ExtendedSocketOptions.TCP_KEEPIDLE, idleSeconds,
                ExtendedSocketOptions.TCP_KEEPINTERVAL, pauseSeconds,
                ExtendedSocketOptions.TCP_KEEPCOUNT, probes);
    }
}
