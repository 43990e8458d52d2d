package io.trireme.deploy.balancer;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a connection may be ended so that its client loses no answer, as far as that can be told by
 * who sees bytes and not what they mean. A write whose connection ends has an unknown outcome and
 * is not repeated by clients, and a server that is slow to answer its probes is slow to answer
 * writes, too.
 *
 * <p>Times are nanoseconds of one monotonic clock. Any thread may use it.
 */
final class InFlightTracker {
    /** Longer than a server takes to refuse what it cannot store (10 s). */
    static final Duration ANSWER_MAX = Duration.ofSeconds(12);

    /**
     * As long as that is waited for while the server answers no probe either. Kubernetes' clients
     * that lead by a Lease have 10 s to renew it, and must have found another server by then.
     */
    static final Duration SILENCE_MAX = Duration.ofSeconds(7);

    /** A server that was silent for so long has given its answer, not just a part of it. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    /**
     * As long as a client may stay that never pauses: one that tries again at once is refused again
     * and again by a server without a quorum, while another would serve it.
     */
    static final Duration TALK_MAX = Duration.ofSeconds(30);

    private long serverSpoke;
    private long clientSpoke;

    /** The client's first word that the server has said nothing to; only if it waits. */
    private long asked;

    private boolean waits;

    InFlightTracker(long now) {
        serverSpoke = now;
        clientSpoke = now;
    }

    synchronized void clientSpeaks(long now) {
        clientSpoke = now;
        if (!waits) {
            waits = true;
            asked = now;
        }
    }

    synchronized void serverSpeaks(long now) {
        serverSpoke = now;
        waits = false;
    }

    /**
     * Whether the connection may be ended for the sake of a better server.
     *
     * @param health the server's: from one that answers its probes an answer comes soon, so a pause
     *     tells that none is due. Of one that is silent nothing tells but time: it may hang, or
     *     have too much to do.
     * @param outdoneSince when the other server began to be better
     */
    synchronized boolean mayEnd(long now, Health health, long outdoneSince) {
        var patience = health == Health.SILENT ? SILENCE_MAX : ANSWER_MAX;
        if (isOver(waits ? asked : clientSpoke, patience, now)
                || isOver(outdoneSince, TALK_MAX, now)) {
            return true;
        }
        return health != Health.SILENT && !waits && isOver(serverSpoke, PAUSE, now);
    }

    private static boolean isOver(long since, Duration limit, long now) {
        return now - since >= TimeUnit.NANOSECONDS.convert(limit);
    }
}
