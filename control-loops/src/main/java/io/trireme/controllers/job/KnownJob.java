package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectList;
import io.trireme.controllers.workload.ReconcileTime;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a leader knows of a Job beyond its caches. Lost with the term: the next leader looks at the
 * stored pods first. One worker at a time has it.
 */
final class KnownJob {
    private final String uid;

    /** Uids of pods whose finalizer is gone; the cache may still show it. */
    private final Set<String> released = ConcurrentHashMap.newKeySet();

    /** The revision at which the stored pods were read. */
    private long lookedAt;

    /** Uids of the pods that were stored then, and of those that had the finalizer. */
    private final Set<String> stored = new HashSet<>();

    private final Set<String> tracked = new HashSet<>();
    private PodBackoff backoff = PodBackoff.NONE;

    /** Whether {@code backoff} knows of the pods that were counted before this term. */
    private boolean endsKnown;

    KnownJob(String uid) {
        this.uid = uid;
    }

    String uid() {
        return uid;
    }

    Set<String> released() {
        return released;
    }

    /** Takes in all pods as they are stored. */
    void look(ObjectList<Pod> pods) {
        lookedAt = Long.parseLong(pods.resourceVersion());
        stored.clear();
        tracked.clear();
        for (Pod pod : pods.items()) {
            stored.add(uid(pod));
            if (JobPods.tracked(pod)) {
                tracked.add(uid(pod));
            }
        }
    }

    /**
     * Those of cached pods that are not known to be gone. A cache that is behind may show a pod
     * from before the last look for the first time after it.
     */
    List<Pod> see(List<Pod> cached) {
        List<Pod> present =
                cached.stream().filter(pod -> isNew(pod) || stored.contains(uid(pod))).toList();
        Set<String> shownTracked = new HashSet<>();
        for (Pod pod : present) {
            if (JobPods.tracked(pod)) {
                shownTracked.add(uid(pod));
                if (!isNew(pod) && !tracked.contains(uid(pod))) {
                    released.add(uid(pod));
                }
            }
        }
        released.retainAll(shownTracked);
        return present;
    }

    /** Whether this state of a pod came after the last look. */
    private boolean isNew(Pod pod) {
        return Long.parseLong(pod.getMetadata().getResourceVersion()) > lookedAt;
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }

    /** How long failed pods keep new ones waiting, those that were counted long ago included. */
    PodBackoff backoff(JobState state, ReconcileTime time) {
        List<Pod> news =
                state.pods().stream()
                        // What was deleted as surplus did not fail.
                        .filter(pod ->
                                state.tracked(pod) || (!endsKnown && !PodStates.terminating(pod)))
                        .toList();
        endsKnown = true;
        backoff =
                backoff.with(
                        news.stream().filter(JobState::succeeded).toList(),
                        news.stream().filter(state::failed).toList(),
                        time);
        return backoff;
    }
}
