package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.HasMetadata;

import java.util.Set;
import java.util.function.BiPredicate;

/**
 * A kind of change that may make a rejected pod schedulable. The scheduler watches every kind that
 * a hint names.
 *
 * @param helps whether one such change may help one pod; in doubt, true
 */
public record QueueingHint<T extends HasMetadata>(
        Class<T> kind,
        Set<ClusterEvent.Action> actions,
        BiPredicate<PodInfo, ClusterEvent<T>> helps) {
    /** Every such change retries the pod. */
    public static <T extends HasMetadata> QueueingHint<T> on(
            Class<T> kind, ClusterEvent.Action... actions) {
        return new QueueingHint<>(kind, Set.of(actions), (_, _) -> true);
    }

    public QueueingHint<T> when(BiPredicate<PodInfo, ClusterEvent<T>> condition) {
        return new QueueingHint<>(kind, actions, condition);
    }

    public boolean covers(ClusterEvent<?> event) {
        return event.kind() == kind && actions.contains(event.action());
    }

    @SuppressWarnings("unchecked") // covers() has compared the kinds.
    public boolean requeues(PodInfo pod, ClusterEvent<?> event) {
        return covers(event) && helps.test(pod, (ClusterEvent<T>) event);
    }
}
