package io.trireme.client.events;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The Events that wait to be written, and the number of their writers. Pure; the caller locks.
 *
 * <p>A short backlog has one writer, which leaves the server to the component's other calls. Each
 * {@value #WAITING_PER_WRITER} waiting Events add one, up to {@value #WRITERS_MAX}. A backlog that
 * is half full gets as many as its owner allows. The Events of one object are written one at a
 * time, in order.
 */
final class EventBacklog<T> {
    static final int WAITING_MAX = 5000;
    static final int WAITING_PER_OBJECT_MAX = 200;
    static final int WAITING_PER_WRITER = 25;

    /** A quarter of the scheduler's concurrent bindings, and of an agent's concurrent calls. */
    static final int WRITERS_MAX = 16;

    private final Function<T, String> objectOf;
    private final int writersWhenHalfFull;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private final Map<String, Integer> waitingByObject = new HashMap<>();
    private final Set<String> objectsInFlight = new HashSet<>();
    private int writers;

    EventBacklog(Function<T, String> objectOf, int writersWhenHalfFull) {
        this.writersWhenHalfFull = Math.max(WRITERS_MAX, writersWhenHalfFull);
        this.objectOf = objectOf;
    }

    /** Returns false if the backlog, or the share of the Event's object, is full. */
    boolean offer(T event) {
        String object = objectOf.apply(event);
        if (waiting.size() == WAITING_MAX
                || waitingByObject.getOrDefault(object, 0) == WAITING_PER_OBJECT_MAX) {
            return false;
        }
        waitingByObject.merge(object, 1, Integer::sum);
        return waiting.add(event);
    }

    /** Counts another writer if one is needed; the caller then starts it. */
    boolean addWriter() {
        // A writer for each object is all that can work.
        if (writers
                >= Math.min(writersAllowed(), waitingByObject.size() + objectsInFlight.size())) {
            return false;
        }
        writers++;
        return true;
    }

    private int writersAllowed() {
        return waiting.size() >= WAITING_MAX / 2
                ? writersWhenHalfFull
                : Math.min(WRITERS_MAX, 1 + waiting.size() / WAITING_PER_WRITER);
    }

    /**
     * Takes the oldest Event whose object has no write in flight. {@link #finish} must follow.
     *
     * @return empty if the calling writer is no longer counted and must exit
     */
    Optional<T> take() {
        if (writers <= writersAllowed()) {
            for (var events = waiting.iterator(); events.hasNext(); ) {
                T event = events.next();
                String object = objectOf.apply(event);
                if (objectsInFlight.add(object)) {
                    events.remove();
                    waitingByObject.compute(object, (_, count) -> count == 1 ? null : count - 1);
                    return Optional.of(event);
                }
            }
        }
        writers--;
        return Optional.empty();
    }

    void finish(T event) {
        objectsInFlight.remove(objectOf.apply(event));
    }

    /** Drops the waiting Events and returns their number. */
    int clear() {
        int count = waiting.size();
        waiting.clear();
        waitingByObject.clear();
        return count;
    }
}
