package io.trireme.store.ratis.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * What a leader sends to one follower next, and when; pure. Times are nanoseconds of one clock.
 *
 * <p>One message with entries is under way at a time: what comes meanwhile goes together as the
 * next. One heartbeat may be under way beside it, so that a follower with a slow disk is still
 * heard. After a failure there are only heartbeats until one is answered.
 */
final class AppendSchedule {
    /** A follower that is down is tried so often, and so found soon when it is back. */
    static final long RETRY_NANOS = MILLISECONDS.toNanos(100);

    /** For one that answers heartbeats and takes no entries, as with a full disk. */
    static final long ENTRIES_RETRY_NANOS_MAX = SECONDS.toNanos(5);

    /** So many steps to find where two logs part are made without a pause. */
    static final int QUICK_REJECTIONS = 16;

    /** The kinds of AppendEntries. */
    enum Send {
        ENTRIES,
        HEARTBEAT
    }

    private final long heartbeatNanos;
    private final Set<Send> underWay = EnumSet.noneOf(Send.class);
    private long sentAt;
    private long pausedUntil;
    private boolean heartbeatWanted = true;
    private boolean probing;
    private int rejections;
    private long entriesPausedUntil;
    private long entriesPauseNanos = RETRY_NANOS;

    AppendSchedule(long heartbeatNanos, long now) {
        this.heartbeatNanos = heartbeatNanos;
        this.sentAt = now;
        this.pausedUntil = now;
        this.entriesPausedUntil = now;
    }

    /**
     * @param lacksEntries whether the leader's log reaches further than the follower's
     */
    Optional<Send> due(boolean lacksEntries, long now) {
        if (now - pausedUntil < 0) {
            return Optional.empty();
        }
        if (lacksEntries
                && !probing
                && !underWay.contains(Send.ENTRIES)
                && now - entriesPausedUntil >= 0) {
            return Optional.of(Send.ENTRIES);
        }
        boolean beats = heartbeatWanted || probing || now - sentAt >= heartbeatNanos;
        return beats && !underWay.contains(Send.HEARTBEAT)
                ? Optional.of(Send.HEARTBEAT)
                : Optional.empty();
    }

    /** When nothing is due: how long until it is time to look again. */
    long restNanos(long now) {
        if (now - pausedUntil < 0) {
            return pausedUntil - now;
        }
        long left = sentAt + heartbeatNanos - now;
        return left > 0 ? left : heartbeatNanos;
    }

    boolean isUnderWay(Send message) {
        return underWay.contains(message);
    }

    /** A message is to go soon, whether there are entries or not. */
    void wantHeartbeat() {
        heartbeatWanted = true;
    }

    void sent(Send message, long now) {
        underWay.add(message);
        sentAt = now;
        heartbeatWanted = false;
    }

    /** A heartbeat that was wanted meanwhile is forgotten: the answer tells if it still is. */
    void accepted(Send message) {
        underWay.remove(message);
        probing = false;
        heartbeatWanted = false;
        if (message == Send.ENTRIES) {
            rejections = 0;
            entriesPauseNanos = RETRY_NANOS;
        }
    }

    /** The follower answered that the message does not fit its log. */
    void rejected(Send message, long now) {
        underWay.remove(message);
        probing = false;
        if (rejections < QUICK_REJECTIONS) {
            rejections++;
        } else {
            pausedUntil = now + RETRY_NANOS;
        }
    }

    void failed(Send message, long now) {
        underWay.remove(message);
        probing = true;
        pausedUntil = now + RETRY_NANOS;
        if (message == Send.ENTRIES) {
            entriesPausedUntil = now + entriesPauseNanos;
            entriesPauseNanos = Math.min(2 * entriesPauseNanos, ENTRIES_RETRY_NANOS_MAX);
        }
    }
}
