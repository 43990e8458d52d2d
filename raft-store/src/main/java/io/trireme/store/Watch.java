package io.trireme.store;

import java.time.Duration;
import java.util.List;

/**
 * A cursor over the changes of a key range, starting at a revision. One thread at a time may poll.
 * A watch has no queue: a slow reader reads older history instead.
 */
public interface Watch extends AutoCloseable {
    /**
     * Waits for events, reportable progress or the time limit.
     *
     * @return the next events; an empty batch on progress alone or on a timeout
     */
    Signal poll(Duration limit) throws InterruptedException;

    /**
     * Sets the first revision whose progress ends a poll that has no events. Initially all progress
     * does; with {@link Revision#MAX}, changes of other keys cost this watch nothing. Thread-safe,
     * and it also applies to a waiting poll.
     */
    void reportProgressFrom(Revision first);

    /** Ends a waiting poll with {@link Closed}; thread-safe and idempotent. */
    @Override
    void close();

    /** The result of a poll. */
    sealed interface Signal {}

    /**
     * All changes of a transaction come in one batch.
     *
     * @param events in revision order
     * @param progress every change up to this revision has been delivered by this watch
     */
    record Events(List<WatchEvent> events, Revision progress) implements Signal {}

    /**
     * The watch has ended because its next revision is compacted, or because that revision's events
     * exceed a watch's memory limit, as after a very large delete. The caller must relist.
     *
     * @param floor the first revision at which a watch can start
     */
    record Compacted(Revision floor) implements Signal {}

    /** The watch, or the store, was closed. */
    record Closed() implements Signal {}
}
