package io.trireme.controllers.replicaset;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.controllers.workload.Owners;

import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A kind whose objects keep a number of equal pods.
 *
 * @param view an object as the ReplicaSet that asks for the same
 * @param withStatus an object with the status that the ReplicaSet would have
 */
public record ReplicaKind<T extends HasMetadata>(
        Class<T> type,
        Function<T, ReplicaSet> view,
        BiFunction<T, ReplicaSetStatus, T> withStatus) {
    public ReplicaKind {
        requireNonNull(type, "type");
        requireNonNull(view, "view");
        requireNonNull(withStatus, "withStatus");
    }

    String name() {
        return HasMetadata.getKind(type);
    }

    OwnerReference reference(T owner) {
        return Owners.controllerReference(owner, HasMetadata.getApiVersion(type), name());
    }

    boolean selects(T owner, Pod pod) {
        return LabelMatcher.of(view.apply(owner).getSpec().getSelector())
                .matches(pod.getMetadata().getLabels());
    }
}
