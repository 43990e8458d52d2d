package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.daemonset.DaemonPods.Place;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What brings a DaemonSet's pods to the nodes where they belong, whatever their template.
 *
 * @param create nodes that need a pod
 * @param delete pods that don't belong where they are, or are too many there
 * @param finished pods that have ended and make way for new ones, each after its back-off
 */
record DaemonSetPlan(List<String> create, List<Pod> delete, List<Pod> finished) {
    /** Pods created or deleted in one step; the rest follows when the cache shows these. */
    private static final int BURST_MAX = 250;

    DaemonSetPlan {
        create = create.stream().limit(BURST_MAX).toList();
        delete = delete.stream().limit(BURST_MAX).toList();
        finished = List.copyOf(finished);
    }

    static DaemonSetPlan of(DaemonSetState state, Instant now) {
        var builder = new Builder(state, now);
        state.places().forEach(builder::keep);
        state.populated().stream()
                .filter(node -> !state.places().containsKey(node))
                .forEach(builder::forget);
        return builder.build();
    }

    private record Builder(
            DaemonSetState state,
            Instant now,
            List<String> create,
            List<Pod> delete,
            List<Pod> finished) {
        Builder(DaemonSetState state, Instant now) {
            this(state, now, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        void keep(String node, Place place) {
            List<Pod> pods = state.pods(node);
            if (pods.isEmpty() && place.start()) {
                create.add(node);
                return;
            }
            List<Pod> staying = pods.stream().filter(pod -> !PodStates.terminating(pod)).toList();
            if (!place.stay()) {
                delete.addAll(staying);
                return;
            }
            List<Pod> ended = staying.stream().filter(PodStates::finished).toList();
            List<Pod> running = staying.stream().filter(pod -> !PodStates.finished(pod)).toList();
            finished.addAll(ended);
            if (state.surges()) {
                // A pod that keeps failing must not get a new neighbour each time it is looked at.
                if (staying.isEmpty() && place.start()) {
                    create.add(node);
                }
                keepPair(running);
            } else {
                running.stream().skip(1).forEach(delete::add);
            }
        }

        /** An old and a new pod may share a node until the new one can take over. */
        private void keepPair(List<Pod> running) {
            // An adopted pod's generation may match by chance, so a matching hash outranks it.
            Predicate<Pod> isFresh =
                    running.stream().anyMatch(state::hasHash) ? state::hasHash : state::upToDate;
            List<Pod> fresh = running.stream().filter(isFresh).toList();
            List<Pod> old = running.stream().filter(isFresh.negate()).toList();
            fresh.stream().skip(1).forEach(delete::add);
            old.stream().skip(1).forEach(delete::add);
            if (!fresh.isEmpty()
                    && !old.isEmpty()
                    && (!PodStates.ready(old.getFirst())
                            || state.available(fresh.getFirst(), now))) {
                delete.add(old.getFirst());
            }
        }

        /** Of a missing node: no one will bind these pods, nor collect them. */
        void forget(String node) {
            state.pods(node).stream()
                    .filter(pod -> pod.getSpec().getNodeName() == null)
                    .filter(pod -> !PodStates.terminating(pod))
                    .forEach(delete::add);
        }

        DaemonSetPlan build() {
            return new DaemonSetPlan(create, delete, finished);
        }
    }
}
