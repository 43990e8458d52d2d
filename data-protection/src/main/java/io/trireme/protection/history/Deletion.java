package io.trireme.protection.history;

import io.trireme.api.codec.Json;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * One deletion of an object.
 *
 * @param began the revision that marked the object, or that removed it if nothing held it
 * @param time when it began
 */
record Deletion(Revision began, Instant time) {
    /** Follows a key's changes, and keeps its last two deletions. */
    private static final class Search {
        private final Deque<Deletion> found = new ArrayDeque<>();
        private Optional<Revision> terminating = Optional.empty();

        private void add(ChangeHistory.Change change) {
            Optional<Revision> incarnation = change.entry().map(KeyValue::created);
            boolean deleting =
                    change.entry()
                            .map(entry ->
                                    Json.parse(entry.value().array())
                                            .path("metadata")
                                            .has("deletionTimestamp"))
                            .orElse(true);
            // A gap may hide the end of one deletion and the next creation.
            boolean continues =
                    terminating.isPresent()
                            && (incarnation.isEmpty() || incarnation.equals(terminating));
            if (deleting && !continues) {
                found.addFirst(new Deletion(change.revision(), change.time()));
                if (found.size() > 2) {
                    found.removeLast();
                }
            }
            terminating = deleting ? incarnation : Optional.empty();
        }
    }

    /** Returns the last two deletions that began within these revisions, newest first. */
    static List<Deletion> lastTwo(
            ChangeHistory history, ObjectId object, Revision atLeast, Revision atMost)
            throws IOException {
        var search = new Search();
        history.changes(
                object.key(),
                Instant.EPOCH,
                change -> {
                    if (change.revision().isAfter(atMost)) {
                        return false;
                    }
                    if (!atLeast.isAfter(change.revision())) {
                        search.add(change);
                    }
                    return true;
                });
        return List.copyOf(search.found);
    }

    /** The last revision at which everything was still in place. */
    Revision before() {
        return new Revision(began.value() - 1);
    }
}
