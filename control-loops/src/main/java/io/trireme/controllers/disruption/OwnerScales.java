package io.trireme.controllers.disruption;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.trireme.api.text.GoText;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.discovery.ServedResource;
import io.trireme.controllers.scale.Scales;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.Owners;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How many replicas the owners of pods want, all together. Built-in owners are read from caches,
 * others (and those a cache does not have yet) by their subresource {@code scale}.
 */
final class OwnerScales {
    /** What became of the question. */
    sealed interface Answer {
        /**
         * @param unmanaged whether some pods belong to nobody and so are not expected by anyone
         */
        record Known(int replicas, boolean unmanaged) implements Answer {}

        /**
         * @param reason in Kubernetes' words
         */
        record Unknown(String reason) implements Answer {}
    }

    /** The caches of built-in owners. */
    record Caches(
            Informer<Deployment> deployments,
            Informer<ReplicaSet> replicaSets,
            Informer<StatefulSet> statefulSets,
            Informer<ReplicationController> replicationControllers) {}

    private sealed interface Found {
        record Owner(String uid, int replicas) implements Found {}

        record Nobody(String reason) implements Found {}
    }

    private final Caches caches;
    private final Scales scales;

    OwnerScales(Caches caches, Scales scales) {
        this.caches = caches;
        this.scales = scales;
    }

    /**
     * Adds up the owners of pods of one namespace, each once.
     *
     * @throws ApiClientException when the server refuses to tell a scale
     */
    Answer of(List<Pod> pods) throws InterruptedException {
        Map<String, Integer> replicasByOwner = new HashMap<>();
        Set<String> asked = new HashSet<>();
        boolean unmanaged = false;
        for (Pod pod : pods) {
            Optional<OwnerReference> controller = Owners.controllerOf(pod);
            if (controller.isEmpty()) {
                unmanaged = true;
                continue;
            }
            if (!asked.add(controller.get().getUid())) {
                continue;
            }
            switch (find(pod.getMetadata().getNamespace(), controller.get())) {
                case Found.Owner(String uid, int replicas) -> replicasByOwner.put(uid, replicas);
                case Found.Nobody(String reason) -> {
                    String why =
                            reason.isEmpty()
                                    ? "found no controllers for pod "
                                            + GoText.quoted(pod.getMetadata().getName())
                                    : reason;
                    return new Answer.Unknown(why);
                }
            }
        }
        return new Answer.Known(
                Counts.saturated(
                        replicasByOwner.values().stream().mapToLong(Integer::longValue).sum()),
                unmanaged);
    }

    private Found find(String namespace, OwnerReference reference) throws InterruptedException {
        Optional<Found.Owner> cached = findCached(namespace, reference);
        return cached.isPresent() ? cached.get() : findScale(namespace, reference);
    }

    private Optional<Found.Owner> findCached(String namespace, OwnerReference reference) {
        return switch (reference.getApiVersion() + " " + reference.getKind()) {
            case "v1 ReplicationController" ->
                    find(caches.replicationControllers(), namespace, reference)
                            .map(one -> owner(one, one.getSpec().getReplicas()));
            case "apps/v1 StatefulSet" ->
                    find(caches.statefulSets(), namespace, reference)
                            .map(one -> owner(one, one.getSpec().getReplicas()));
            case "apps/v1 ReplicaSet" ->
                    find(caches.replicaSets(), namespace, reference).flatMap(this::ownerOfSet);
            case String _ -> Optional.empty();
        };
    }

    /** The very object that a reference means, by uid. */
    private static <T extends HasMetadata> Optional<T> find(
            Informer<T> cache, String namespace, OwnerReference reference) {
        return cache.find(new ObjectKey(namespace, reference.getName()))
                .filter(one -> one.getMetadata().getUid().equals(reference.getUid()));
    }

    /** A set of a Deployment counts as that, since a rollout has several sets. */
    private Optional<Found.Owner> ownerOfSet(ReplicaSet set) {
        Optional<OwnerReference> deployment =
                Owners.controllerOf(set).filter(one -> one.getKind().equals("Deployment"));
        return deployment.isEmpty()
                ? Optional.of(owner(set, set.getSpec().getReplicas()))
                : find(caches.deployments(), set.getMetadata().getNamespace(), deployment.get())
                        .map(one -> owner(one, one.getSpec().getReplicas()));
    }

    private static Found.Owner owner(HasMetadata owner, Integer replicas) {
        return new Found.Owner(owner.getMetadata().getUid(), replicas == null ? 1 : replicas);
    }

    private Found findScale(String namespace, OwnerReference reference)
            throws InterruptedException {
        Optional<ServedResource> resource =
                scales.resource(reference.getApiVersion(), reference.getKind());
        if (resource.isEmpty()) {
            return new Found.Nobody(
                    "no matches for kind %s in version %s"
                            .formatted(
                                    GoText.quoted(reference.getKind()),
                                    GoText.quoted(reference.getApiVersion())));
        }
        if (!resource.get().scalable()) {
            return new Found.Nobody(
                    resource.get().type() + " does not implement the scale subresource");
        }
        try {
            Scale scale =
                    scales.require(resource.get(), new ObjectKey(namespace, reference.getName()));
            return scale.getMetadata().getUid().equals(reference.getUid())
                    ? new Found.Owner(
                            reference.getUid(), Counts.orZero(scale.getSpec().getReplicas()))
                    : new Found.Nobody("");
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                return new Found.Nobody("");
            }
            throw e;
        }
    }
}
