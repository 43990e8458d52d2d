package io.trireme.protection.archive;

import io.trireme.apiserver.registry.object.Author;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The past of the store, as a server's archive holds it. Values are decrypted. Calls block, are
 * thread-safe, and include every write acknowledged before them. A visitor returns false to stop.
 */
public interface ChangeHistory {
    /** A stretch of revisions without a gap, both ends included. */
    record Span(Revision first, Instant firstTime, Revision last, Instant lastTime) {}

    /**
     * One change of one key.
     *
     * @param time when the server applied the change
     * @param entry the new entry; empty for a deletion
     * @param author known only in the results of {@link #changes}
     */
    record Change(
            Bytes key, Revision revision, Instant time, Optional<KeyValue> entry, Author author) {
        public Change(Bytes key, Revision revision, Instant time, Optional<KeyValue> entry) {
            this(key, revision, time, entry, Author.UNKNOWN);
        }

        public Change by(Author writer) {
            return new Change(key, revision, time, entry, writer);
        }
    }

    /** Returns what the archive covers, oldest first. Changes between two spans are missing. */
    List<Span> spans() throws IOException;

    /** Visits the changes of these keys from a time on, oldest first, heartbeats aside. */
    void changes(KeyRange keys, Instant since, Predicate<Change> visitor) throws IOException;

    /**
     * Visits the entries that these keys had at a revision, in key order.
     *
     * @throws IllegalArgumentException if no span contains the revision
     */
    void state(KeyRange keys, Revision revision, Predicate<KeyValue> visitor) throws IOException;
}
