package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A change of an object: an addition has no {@code before}, a deletion no {@code after}.
 *
 * <p>Pod events are about pods that hold or reserve resources on a node: a pod is added when it is
 * assumed or bound, and deleted when it finishes, is deleted, or loses its assumption or
 * nomination. Updates of pods and nodes that cannot affect scheduling are not reported.
 */
public record ClusterEvent<T extends HasMetadata>(
        Class<T> kind, Optional<T> before, Optional<T> after) {
    public enum Action {
        ADD,
        UPDATE,
        DELETE
    }

    public static <T extends HasMetadata> ClusterEvent<T> added(Class<T> kind, T object) {
        return new ClusterEvent<>(kind, Optional.empty(), Optional.of(object));
    }

    public static <T extends HasMetadata> ClusterEvent<T> updated(
            Class<T> kind, T before, T after) {
        return new ClusterEvent<>(kind, Optional.of(before), Optional.of(after));
    }

    public static <T extends HasMetadata> ClusterEvent<T> deleted(Class<T> kind, T object) {
        return new ClusterEvent<>(kind, Optional.of(object), Optional.empty());
    }

    public Action action() {
        if (before.isEmpty()) {
            return Action.ADD;
        }
        return after.isEmpty() ? Action.DELETE : Action.UPDATE;
    }

    /** The newest known state. */
    public T object() {
        return after.or(() -> before).orElseThrow();
    }

    /** Whether this is an addition, a deletion, or an update that changes the given part. */
    public boolean changes(Function<T, ?> part) {
        return action() != Action.UPDATE
                || !Objects.equals(
                        part.apply(before.orElseThrow()), part.apply(after.orElseThrow()));
    }

    /** The name in metrics, such as {@code NodeAdd}. */
    public String label() {
        return (kind == Pod.class ? "assignedPod" : kind.getSimpleName())
                + switch (action()) {
                    case ADD -> "Add";
                    case UPDATE -> "Update";
                    case DELETE -> "Delete";
                };
    }
}
