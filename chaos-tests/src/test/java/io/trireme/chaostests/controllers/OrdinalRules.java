package io.trireme.chaostests.controllers;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * StatefulSets that grow in order and are never shrunk: each ordinal gets one pod, once, and not
 * before the one below it serves. Alone in their namespace.
 */
public final class OrdinalRules implements Rules {
    private static final String SETS = "apps/statefulsets";

    private final PodsSoFar pods = new PodsSoFar();

    /** The revision at which each pod was made. */
    private final TreeMap<String, Long> madeAt = new TreeMap<>();

    /** Replicas of each set that there ever was. */
    private final TreeMap<String, Integer> wanted = new TreeMap<>();

    private final List<String> found = new ArrayList<>();

    @Override
    public void check(ObjectChange change) {
        if (change.is(SETS)) {
            change.object()
                    .map(set -> set.path("spec").path("replicas").asInt(1))
                    .ifPresent(replicas -> wanted.put(change.id().name(), replicas));
        } else if (change.is(ObjectId.PODS)) {
            pods.add(change).ifPresent(pod -> checkNew(pod, change.revision()));
        }
    }

    private void checkNew(PodState pod, long revision) {
        Long before = madeAt.put(pod.name(), revision);
        if (before != null) {
            found.add("%s was made at %d and again at %d".formatted(pod.name(), before, revision));
        }
        int ordinal = Integer.parseInt(pod.name().substring(pod.owner().length() + 1));
        String below = pod.owner() + "-" + (ordinal - 1);
        if (ordinal > 0 && pods.find(below).filter(PodState::serves).isEmpty()) {
            found.add(
                    "%s was made at %d, when %s did not serve"
                            .formatted(pod.name(), revision, below));
        }
    }

    @Override
    public List<String> violations() {
        var all = new ArrayList<>(found);
        wanted.forEach((set, replicas) -> {
            for (int ordinal = 0; ordinal < replicas; ordinal++) {
                if (!madeAt.containsKey(set + "-" + ordinal)) {
                    all.add(set + "-" + ordinal + " was never made");
                }
            }
        });
        return all;
    }
}
