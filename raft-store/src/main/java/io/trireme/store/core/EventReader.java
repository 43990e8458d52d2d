package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.WatchEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads past changes from rows. */
public final class EventReader {
    private EventReader() {}

    /**
     * The changes of a range.
     *
     * @param floor below it changes cannot be read: the compaction floor, or the revision after one
     *     of which the changes are too many
     * @param progress all changes up to this revision are in; one before the asked one if none is
     */
    public record Page(List<WatchEvent> events, Revision floor, Revision progress) {
        private static Page none(Revision floor, Revision from) {
            return new Page(List.of(), floor, before(from));
        }
    }

    /**
     * Reads changes from a revision on. The page holds whole revisions only, and none if the
     * revision lies below the floor.
     *
     * @param size of all changes on the way, not only of the range's
     */
    public static Page read(RowView rows, KeyRange range, Revision from, PageSize size) {
        StateHead head = StateHead.read(rows);
        if (from.compareTo(head.floor()) < 0 || from.isAfter(head.revision())) {
            return Page.none(head.floor(), from);
        }
        List<WatchEvent> events = new ArrayList<>();
        // Of the revision that was seen last; their values are read when all of them are known.
        List<Change> changes = new ArrayList<>();
        Revision seen = before(from);
        int scanned = 0;
        long bytes = 0;
        long changesBytes = 0;
        try (RowCursor cursor = rows.scan(RowKeys.event(from, 0), RowKeys.eventsEnd())) {
            while (cursor.next()) {
                Revision revision = RowKeys.eventRevision(cursor.row());
                if (!revision.equals(seen)) {
                    bytes += addEvents(rows, changes, seen, events);
                    if (size.isFull(scanned, bytes)) {
                        return new Page(events, head.floor(), seen);
                    }
                    changes.clear();
                    changesBytes = 0;
                    seen = revision;
                }
                scanned++;
                Change change = Change.decode(cursor.value());
                if (range.contains(change.key())) {
                    changes.add(change);
                    changesBytes += EventRing.sizeBytes(change);
                }
                if (changesBytes > size.revisionBytes()) {
                    return revision.equals(from)
                            ? Page.none(revision.next(), from)
                            : new Page(events, head.floor(), before(revision));
                }
            }
        }
        addEvents(rows, changes, seen, events);
        return new Page(events, head.floor(), head.revision());
    }

    /** Reads what changes of a revision are about; how much it takes. */
    private static long addEvents(
            RowView rows, List<Change> changes, Revision revision, List<WatchEvent> events) {
        long bytes = 0;
        for (Change change : changes) {
            WatchEvent event = event(rows, change, revision);
            events.add(event);
            bytes += EventRing.sizeBytes(event);
        }
        return bytes;
    }

    private static Revision before(Revision revision) {
        return new Revision(Math.max(0, revision.value() - 1));
    }

    private static WatchEvent event(RowView rows, Change change, Revision revision) {
        Optional<KeyValue> previous =
                change.previous().equals(Revision.ZERO)
                        ? Optional.empty()
                        : old(rows, change.key(), change.previous());
        if (change.deleted()) {
            return new WatchEvent.Delete(change.key(), revision, previous);
        }
        KeyValue entry =
                rows.find(RowKeys.live(change.key()))
                        .map(Version::decode)
                        .filter(version -> version.modified().equals(revision))
                        .map(version -> version.of(change.key()))
                        .or(() -> old(rows, change.key(), revision))
                        .orElseThrow(() -> missing(revision));
        return new WatchEvent.Put(entry, previous);
    }

    private static Optional<KeyValue> old(RowView rows, Bytes key, Revision modified) {
        return rows.find(RowKeys.history(key, modified))
                .map(Version::decode)
                .map(version -> version.of(key));
    }

    private static Invariant.BrokenInvariantException missing(Revision revision) {
        return new Invariant.BrokenInvariantException(
                "the value written at revision "
                        + revision
                        + " is missing above the compact revision");
    }
}
