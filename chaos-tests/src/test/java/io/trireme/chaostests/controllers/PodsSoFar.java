package io.trireme.chaostests.controllers;

import java.util.Optional;
import java.util.TreeMap;

/** The pods of a namespace, while a history is gone through. */
final class PodsSoFar {
    private final TreeMap<String, PodState> byName = new TreeMap<>();

    /**
     * Takes in the next change of a pod.
     *
     * @return the pod, if this change made it
     */
    Optional<PodState> add(ObjectChange change) {
        String name = change.id().name();
        var object = change.object();
        if (object.isEmpty()) {
            byName.remove(name);
            return Optional.empty();
        }
        var before = find(name);
        var now = PodState.of(object.get(), before.map(PodState::served).orElse(false));
        byName.put(name, now);
        return before.isEmpty() ? Optional.of(now) : Optional.empty();
    }

    Optional<PodState> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** How many of an owner's pods its controller counts on. */
    long active(String owner) {
        return byName.values().stream()
                .filter(pod -> pod.owner().equals(owner) && pod.active())
                .count();
    }

    long serving() {
        return byName.values().stream().filter(PodState::serves).count();
    }
}
