package io.trireme.operations.status;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The most recent events, numbered in the order in which this server learned of them. */
final class EventLog {
    static final int EVENTS_MAX = 256;

    private final Broadcast changes = new Broadcast();
    private final NavigableMap<Long, ClusterEvent> events = new TreeMap<>();

    synchronized void add(ClusterEvent event) {
        events.put(lastId() + 1, event);
        if (events.size() > EVENTS_MAX) {
            events.pollFirstEntry();
        }
        changes.signal();
    }

    /**
     * Copies a peer's shared events that are new here. An empty log takes all of them, so that a
     * restarted server has the recent history.
     */
    synchronized void merge(List<ClusterEvent> others) {
        boolean empty = events.isEmpty();
        // An event older than a full log was dropped from it before.
        Instant oldest =
                events.size() < EVENTS_MAX ? Instant.MIN : events.firstEntry().getValue().time();
        for (ClusterEvent event :
                others.stream().sorted(Comparator.comparing(ClusterEvent::time)).toList()) {
            if ((empty || event.shared())
                    && event.time().isAfter(oldest)
                    && !events.containsValue(event)) {
                add(event);
            }
        }
    }

    synchronized long lastId() {
        return events.isEmpty() ? 0 : events.lastKey();
    }

    synchronized SortedMap<Long, ClusterEvent> after(long id) {
        return new TreeMap<>(events.tailMap(id, false));
    }

    synchronized Optional<Instant> findElection(long term) {
        return events.values().stream()
                .filter(event ->
                        event.type().equals(ClusterEvent.ELECTION)
                                && event.subject().term() == term)
                .map(ClusterEvent::time)
                .findFirst();
    }

    Broadcast changes() {
        return changes;
    }
}
