package io.trireme.server.roles;

import java.time.Duration;

/**
 * Decides from rounds of probes when another server has gone silent; pure.
 *
 * <p>Silence is counted in rounds, so a pause of this process adds at most one. After the first, a
 * round counts only if a quorum responded in it: otherwise this server may be the one that is cut
 * off, and nobody could renew a Lease anyway. A silence is reported once, and only of a server that
 * has responded before, so that a broken link between two servers cannot pass a Lease back and
 * forth.
 */
final class SilenceDetector {
    static final Duration ROUND = Duration.ofMillis(400);

    private static final Duration SILENCE_MIN = Duration.ofSeconds(2);
    private static final int SILENCES_PER_LEASE = 4;

    private final long roundsNeeded;

    /** Whether the server has responded since the last report. */
    private boolean responded;

    private long silentRounds;

    /**
     * @param leaseDuration a longer Lease tolerates a longer silence
     */
    SilenceDetector(Duration leaseDuration) {
        long silenceMillis =
                Math.max(SILENCE_MIN.toMillis(), leaseDuration.toMillis() / SILENCES_PER_LEASE);
        this.roundsNeeded = Math.ceilDiv(silenceMillis, ROUND.toMillis());
    }

    /** Whether the next round must also look at the other voters. */
    boolean needsQuorum() {
        return silentRounds > 0;
    }

    /**
     * Ends a round.
     *
     * @param server whether a response of the server arrived in it, to any probe
     * @param quorum whether responses of a quorum did
     * @return whether to report the server as silent
     */
    boolean endRound(boolean server, boolean quorum) {
        if (server) {
            responded = true;
            silentRounds = 0;
        } else if (responded && (quorum || !needsQuorum())) {
            silentRounds++;
        }
        if (silentRounds < roundsNeeded) {
            return false;
        }
        responded = false;
        silentRounds = 0;
        return true;
    }
}
