package io.trireme.store.core;

import io.trireme.store.AnswerSpace;
import io.trireme.store.KeyValue;

/**
 * The remaining memory budget for the responses to one log entry. Each member holds all of them at
 * once: it keeps them for retries, and the leader sends them.
 */
final class EntryResponseBudget {
    private final long bytesMax;
    private final AnswerSpace space;
    private long bytesLeft;

    EntryResponseBudget(long bytesMax) {
        this(bytesMax, AnswerSpace.ENDLESS);
    }

    /**
     * @param space what this room is a part of; only for what is no entry of the log, since members
     *     would differ by it
     */
    EntryResponseBudget(long bytesMax, AnswerSpace space) {
        this.bytesMax = bytesMax;
        this.space = space;
        this.bytesLeft = bytesMax;
    }

    /** What one answer may take if it is the only one. */
    long bytesMax() {
        return bytesMax;
    }

    AnswerSpace space() {
        return space;
    }

    long bytesLeft() {
        return bytesLeft;
    }

    /** Makes an entry part of an answer; false if there is no room for it. */
    boolean take(KeyValue entry) {
        if (entry.sizeBytes() > bytesLeft) {
            return false;
        }
        bytesLeft -= entry.sizeBytes();
        return true;
    }
}
