package io.trireme.apiserver.registry.admission;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of one request's mutating admission: which webhooks and policies have run, and whether
 * the object has changed since. There are at most two rounds. The request's thread owns it.
 */
public final class Reinvocation {
    /** The number of changes at the end of each invocation. */
    private final Map<List<String>, Integer> invocations = new HashMap<>();

    private int changes;
    private int round;

    /** 0 for the first round, 1 for the reinvocation. */
    public int round() {
        return round;
    }

    public void recordChange() {
        changes++;
    }

    /** Call this after recording the invocation's own changes. */
    public void recordInvocation(List<String> key) {
        invocations.put(key, changes);
    }

    public boolean wasInvoked(List<String> key) {
        return invocations.containsKey(key);
    }

    /** Whether it was invoked, and something else changed the object afterwards. */
    public boolean changedAfter(List<String> key) {
        return invocations.getOrDefault(key, changes) < changes;
    }

    boolean anyChange() {
        return changes > 0;
    }

    void startSecondRound() {
        round = 1;
    }
}
