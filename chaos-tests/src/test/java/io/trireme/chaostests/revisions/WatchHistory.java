package io.trireme.chaostests.revisions;

import java.util.List;
import java.util.stream.Stream;

/**
 * What one watcher asked and was told, in its order.
 *
 * @param watcher its name
 */
public record WatchHistory(String watcher, List<Event> events) {
    public WatchHistory {
        events = List.copyOf(events);
    }

    /** All changes that the watcher received. */
    public List<Change> changes() {
        return events.stream()
                .flatMap(event ->
                        event instanceof Told(var changes) ? changes.stream() : Stream.empty())
                .toList();
    }

    /** One thing that happened to a watcher. */
    public sealed interface Event {}

    /**
     * It was connected and asked for all changes from a revision on.
     *
     * @param server whom it asked
     */
    public record Opened(String server, long fromRevision) implements Event {}

    /** One response with changes. */
    public record Told(List<Change> changes) implements Event {
        public Told {
            changes = List.copyOf(changes);
        }
    }

    /** A bookmark: all changes up to this revision were told. */
    public record Progress(long revision) implements Event {}

    /** The server ended the watch, because it has no changes before this revision. */
    public record Compacted(long revision) implements Event {}

    /** The server ended the watch by itself and said why; a broken connection is none. */
    public record Refused(String why) implements Event {}
}
