package io.trireme.client.http;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Which of several servers a call begins with: always the same, until that one fails or leaves a
 * call without an answer for too long. A machine that lost its power refuses nothing and ends no
 * connection, so waiting is all that tells. The call that waits is not disturbed: if the server is
 * only slow it is answered late, and the others meanwhile elsewhere.
 *
 * <p>Servers are named by their index, times are nanoseconds of one monotonic clock. Any thread may
 * use it.
 */
final class ServerChoice {
    /**
     * The default. Shorter than anybody waits who then tries again, such as a candidate for a
     * lease.
     */
    static final Duration PATIENCE = Duration.ofMillis(300);

    /** A call without an answer yet; each is equal to itself only. */
    static final class Wait {
        private final int server;
        private final long since;

        private Wait(int server, long since) {
            this.server = server;
            this.since = since;
        }
    }

    private final int count;
    private final long patienceNanos;

    /** Oldest first; one that has moved the choice on is gone from here, so each does so once. */
    private final SequencedSet<Wait> waits = new LinkedHashSet<>();

    private int preferred;

    ServerChoice(int count, Duration patience) {
        this.patienceNanos = patience.toNanos();
        this.count = count;
    }

    /** The server to begin with. */
    synchronized int first(long now) {
        while (!waits.isEmpty() && tooLong(waits.getFirst(), now)) {
            leave(waits.removeFirst().server);
        }
        return preferred;
    }

    /** A call is on its way to a server. */
    synchronized Wait begin(int server, long now) {
        var wait = new Wait(server, now);
        waits.addLast(wait);
        return wait;
    }

    /** The head of the answer is there, or nobody waits for it any more. */
    synchronized void end(Wait wait, long now) {
        if (waits.remove(wait) && tooLong(wait, now)) {
            leave(wait.server);
        }
    }

    /** A call to the server has failed. */
    synchronized void failed(int server) {
        leave(server);
    }

    private boolean tooLong(Wait wait, long now) {
        return now - wait.since >= patienceNanos;
    }

    /** Several calls that find out the same move the choice on once. */
    private void leave(int server) {
        if (preferred == server) {
            preferred = (server + 1) % count;
        }
    }
}
