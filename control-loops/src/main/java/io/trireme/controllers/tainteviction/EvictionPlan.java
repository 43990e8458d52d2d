package io.trireme.controllers.tainteviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.trireme.api.pod.Timestamps;
import io.trireme.api.pod.Tolerations;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** When a pod has to leave its node. */
sealed interface EvictionPlan {
    /** It may stay. */
    record Stay() implements EvictionPlan {}

    /** It has to go at a time of the steady clock, which may have passed. */
    record Leave(Instant at) implements EvictionPlan {}

    /**
     * Plans from the node's taints. Every NoExecute taint must be tolerated. The seconds count from
     * the time the taint was added, or that the pod was made: one that names a node which is down
     * for long must not be replaced again and again at once.
     *
     * @param seen when the taints were first seen with this pod, for taints that carry no time
     */
    static EvictionPlan of(Pod pod, List<Taint> taints, Instant seen, ReconcileTime time) {
        return of(
                Tolerations.of(pod), pod.getMetadata().getCreationTimestamp(), taints, seen, time);
    }

    /**
     * @param all for each taint, the first one that matches counts
     * @param start the timestamp before which no toleration's seconds count
     */
    static EvictionPlan of(
            List<Toleration> all,
            String start,
            List<Taint> taints,
            Instant seen,
            ReconcileTime time) {
        Optional<Instant> earliest = Optional.empty();
        for (Taint taint : taints) {
            if (!"NoExecute".equals(taint.getEffect())) {
                continue;
            }
            Instant added = Timestamps.parse(taint.getTimeAdded()).map(time::steady).orElse(seen);
            Instant created = Timestamps.parse(start).map(time::steady).orElse(seen);
            Instant since = created.isAfter(added) ? created : added;
            Optional<Toleration> toleration =
                    all.stream().filter(one -> Tolerations.tolerates(one, taint)).findFirst();
            if (toleration.isEmpty()) {
                return new Leave(since);
            }
            Optional<Instant> end =
                    toleration
                            .map(Toleration::getTolerationSeconds)
                            .map(seconds -> since.plus(Timestamps.seconds(Math.max(0, seconds))));
            if (end.isPresent() && (earliest.isEmpty() || end.get().isBefore(earliest.get()))) {
                earliest = end;
            }
        }
        return earliest.<EvictionPlan>map(Leave::new).orElse(new Stay());
    }
}
