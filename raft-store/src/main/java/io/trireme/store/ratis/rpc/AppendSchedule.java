package io.trireme.store.ratis.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;

/**
 * What a leader sends to one follower next, and when; pure. Times are nanoseconds of one clock.
 *
 * <p>Where round trips are short, one message with entries is under way at a time: what comes
 * meanwhile goes together as the next. Otherwise further ones go ahead of the responses, until one
 * is rejected or fails. One heartbeat may be under way beside them, so that a follower with a slow
 * disk is still heard. After a failure there are only heartbeats until one is answered.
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
    private final IntSupplier depth;
    private int entriesUnderWay;
    private boolean heartbeatUnderWay;

    /** The first entry of a message that may go ahead; empty while none may. */
    private OptionalLong ahead = OptionalLong.empty();

    /** Whether the messages under way may follow one that the follower lacks. */
    private boolean broken;

    private long sentAt;
    private long pausedUntil;
    private boolean heartbeatWanted = true;
    private boolean probing;
    private int rejections;
    private long entriesPausedUntil;
    private long entriesPauseNanos = RETRY_NANOS;

    /**
     * @param depth how many messages with entries may be under way
     */
    AppendSchedule(long heartbeatNanos, IntSupplier depth, long now) {
        this.depth = depth;
        this.heartbeatNanos = heartbeatNanos;
        this.sentAt = now;
        this.pausedUntil = now;
        this.entriesPausedUntil = now;
    }

    /**
     * @param next the first entry that the follower has not acknowledged
     * @param logEnd the index of the leader's next entry
     */
    Optional<Send> due(long next, long logEnd, long now) {
        if (now - pausedUntil < 0) {
            return Optional.empty();
        }
        boolean lacksEntries =
                entriesUnderWay == 0
                        ? next < logEnd
                        : entriesUnderWay < depth.getAsInt() && findAhead().orElse(logEnd) < logEnd;
        if (lacksEntries && !probing && now - entriesPausedUntil >= 0) {
            return Optional.of(Send.ENTRIES);
        }
        boolean beats = heartbeatWanted || probing || now - sentAt >= heartbeatNanos;
        return beats && !heartbeatUnderWay ? Optional.of(Send.HEARTBEAT) : Optional.empty();
    }

    /** When nothing is due: how long until it is time to look again. */
    long restNanos(long now) {
        if (now - pausedUntil < 0) {
            return pausedUntil - now;
        }
        long left = sentAt + heartbeatNanos - now;
        return left > 0 ? left : heartbeatNanos;
    }

    boolean hasEntriesUnderWay() {
        return entriesUnderWay > 0;
    }

    /** Where the next message begins if that is behind others under way. */
    OptionalLong findAhead() {
        return entriesUnderWay == 0 || broken ? OptionalLong.empty() : ahead;
    }

    /** The last message has left, so another may follow it. */
    void mayContinueAt(long index) {
        ahead = OptionalLong.of(index);
    }

    /** The entries that were to go ahead must wait until none are under way. */
    void withdrawn() {
        ended(Send.ENTRIES, false);
    }

    private void ended(Send message, boolean accepted) {
        if (message == Send.HEARTBEAT) {
            heartbeatUnderWay = false;
        } else {
            broken = --entriesUnderWay > 0 && (broken || !accepted);
        }
    }

    /** A message is to go soon, whether there are entries or not. */
    void wantHeartbeat() {
        heartbeatWanted = true;
    }

    void sent(Send message, long now) {
        if (message == Send.HEARTBEAT) {
            heartbeatUnderWay = true;
        } else {
            entriesUnderWay++;
            ahead = OptionalLong.empty();
        }
        sentAt = now;
        heartbeatWanted = false;
    }

    /** A heartbeat that was wanted meanwhile is forgotten: the answer tells if it still is. */
    void accepted(Send message) {
        ended(message, true);
        probing = false;
        heartbeatWanted = false;
        if (message == Send.ENTRIES) {
            rejections = 0;
            entriesPauseNanos = RETRY_NANOS;
        }
    }

    /** The follower answered that the message does not fit its log. */
    void rejected(Send message, long now) {
        ended(message, false);
        probing = false;
        if (rejections < QUICK_REJECTIONS) {
            rejections++;
        } else {
            pausedUntil = now + RETRY_NANOS;
        }
    }

    void failed(Send message, long now) {
        ended(message, false);
        probing = true;
        pausedUntil = now + RETRY_NANOS;
        // Messages that fail together count once.
        if (message == Send.ENTRIES && entriesUnderWay == 0) {
            entriesPausedUntil = now + entriesPauseNanos;
            entriesPauseNanos = Math.min(2 * entriesPauseNanos, ENTRIES_RETRY_NANOS_MAX);
        }
    }
}
