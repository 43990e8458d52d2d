package io.trireme.apiserver.registry.cache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Watchers that have seen everything, by what they wait for: an event wakes those that it may
 * concern and lets all others sleep, such as the kubelets of other nodes. Guarded by the cache's
 * lock.
 */
final class Waiters {
    private final Map<Scope, Set<Position>> byScope = new HashMap<>();
    private final Set<String> fields = new HashSet<>();
    private List<Runnable> woken = new ArrayList<>();

    /** A watcher's place in the ring. */
    static final class Position {
        private final Scope scope;
        private long next;

        /** Null unless it waits. A waiting position moves with the end of the ring. */
        private Runnable onEvent;

        Position(Scope scope, long next) {
            this.scope = scope;
            this.next = next;
        }

        boolean isWaiting() {
            return onEvent != null;
        }

        /** The number of its next event, if it is not waiting. */
        long next() {
            return next;
        }

        void advance(int events) {
            next += events;
        }
    }

    /** Lets a position at the end of the ring wait, or replaces the action of a waiting one. */
    void add(Position position, Runnable onEvent) {
        if (!position.isWaiting()) {
            byScope.computeIfAbsent(position.scope, _ -> new LinkedHashSet<>()).add(position);
            if (position.scope instanceof Scope.Field field) {
                fields.add(field.name());
            }
        }
        position.onEvent = onEvent;
    }

    /** The names of every {@link Scope.Field} that has waited. A resource has only a few. */
    Set<String> fields() {
        return fields;
    }

    void remove(Position position) {
        var others = byScope.get(position.scope);
        if (others != null && others.remove(position) && others.isEmpty()) {
            byScope.remove(position.scope);
        }
    }

    /**
     * @param number of the event
     */
    void wake(List<Scope> concerned, long number) {
        for (var scope : concerned) {
            var waiting = byScope.remove(scope);
            if (waiting != null) {
                wake(waiting, number);
            }
        }
    }

    /**
     * @param number from which all of them go on
     */
    void wakeAll(long number) {
        byScope.values().forEach(waiting -> wake(waiting, number));
        byScope.clear();
    }

    private void wake(Set<Position> waiting, long number) {
        for (var position : waiting) {
            woken.add(position.onEvent);
            position.next = number;
            position.onEvent = null;
        }
    }

    /** The actions of the positions woken since the last call, to be run outside the lock. */
    List<Runnable> takeWoken() {
        var actions = woken;
        woken = new ArrayList<>();
        return actions;
    }

    int count() {
        return byScope.values().stream().mapToInt(Set::size).sum();
    }
}
