package io.trireme.chaostests.controllers;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A Deployment that is rolled out, one template after the other: never more pods than replicas and
 * surge together, never fewer that serve than there must be, and none made that its set did not
 * want. Alone in its namespace.
 */
public final class RolloutRules implements Rules {
    private static final String SETS = "apps/replicasets";

    private final int podsMax;
    private final int servingMin;
    private final PodsSoFar pods = new PodsSoFar();

    /** Replicas of each set that there is. */
    private final TreeMap<String, Integer> wanted = new TreeMap<>();

    private final List<String> found = new ArrayList<>();

    /** Whether enough pods served once: from then on they must. */
    private boolean complete;

    /**
     * @param podsMax replicas and surge
     * @param servingMin replicas without those that may be unavailable
     */
    public RolloutRules(int podsMax, int servingMin) {
        this.podsMax = podsMax;
        this.servingMin = servingMin;
    }

    @Override
    public void check(ObjectChange change) {
        if (change.is(SETS)) {
            checkSet(change);
        } else if (change.is(ObjectId.PODS)) {
            checkPod(change);
        }
    }

    private void checkSet(ObjectChange change) {
        String name = change.id().name();
        change.object()
                .map(set -> set.path("spec").path("replicas").asInt(1))
                .ifPresentOrElse(replicas -> wanted.put(name, replicas), () -> wanted.remove(name));
        int sum = wanted.values().stream().mapToInt(Integer::intValue).sum();
        if (sum > podsMax) {
            found.add(
                    "at %d the sets want %d pods, and %d are allowed: %s"
                            .formatted(change.revision(), sum, podsMax, wanted));
        }
    }

    private void checkPod(ObjectChange change) {
        var made = pods.add(change);
        if (made.isPresent()) {
            String set = made.get().owner();
            if (pods.active(set) > wanted.getOrDefault(set, 0)) {
                found.add(
                        "%s was made at %d, when its set had as many as it wants: %s"
                                .formatted(made.get().name(), change.revision(), wanted));
            }
        }
        long serving = pods.serving();
        if (complete && serving < servingMin) {
            found.add(
                    "at %d only %d pods serve, and %d must"
                            .formatted(change.revision(), serving, servingMin));
        }
        complete |= serving >= servingMin;
    }

    @Override
    public List<String> violations() {
        return List.copyOf(found);
    }
}
