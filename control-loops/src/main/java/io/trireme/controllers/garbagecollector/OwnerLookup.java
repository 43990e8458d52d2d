package io.trireme.controllers.garbagecollector;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.api.cache.LruMaps;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.cache.MetadataCaches.Cached;
import io.trireme.controllers.cache.MetadataTransport;
import io.trireme.controllers.discovery.ServedResource;
import io.trireme.controllers.garbagecollector.DependentPlan.OwnerState;

import java.util.Optional;
import java.util.Set;

/**
 * Finds what owner references point at, in the caches and then on the server. A reference has to
 * fit in kind, name, namespace and uid; owners are cluster-scoped or in the namespace of the
 * dependent. Workers share it.
 */
final class OwnerLookup {
    /** The missing objects to remember. A forgotten one is looked up again. */
    static final int ABSENT_MAX = 500;

    private record Place(String apiVersion, String kind, ObjectKey object, String uid) {}

    private final ApiClient client;
    private final MetadataCaches caches;

    private final Set<GoneOwner> gone;

    /**
     * What the server did not have, so that an owner of thousands is asked for once. It never will:
     * no two objects have the same uid.
     */
    private final Set<Place> absent = LruMaps.setOfAtMost(ABSENT_MAX);

    OwnerLookup(ApiClient client, MetadataCaches caches, Set<GoneOwner> gone) {
        this.client = MetadataTransport.overObjects(client);
        this.caches = caches;
        this.gone = gone;
    }

    /** Whether nobody can tell, since the server has no such kind, or not for long. */
    boolean isOfUnknownKind(GcKey dependent, OwnerReference reference) {
        return !isGone(dependent, reference)
                && caches.resource(reference.getApiVersion(), reference.getKind()).isEmpty();
    }

    private boolean isGone(GcKey dependent, OwnerReference reference) {
        return gone.contains(GoneOwner.beside(dependent, reference))
                || gone.contains(GoneOwner.above(reference));
    }

    /** The state of an owner as cached; ABSENT if it is not cached where it should be. */
    OwnerState cached(GcKey dependent, OwnerReference reference) {
        if (isGone(dependent, reference)) {
            return OwnerState.ABSENT;
        }
        return caches.findUid(reference.getUid())
                .filter(owner -> isReachable(dependent, owner) && fits(reference, owner))
                .map(owner -> state(owner.object().getMetadata()))
                .orElse(OwnerState.ABSENT);
    }

    /** As {@link #cached}, but the server is asked before an owner is called ABSENT. */
    OwnerState live(GcKey dependent, OwnerReference reference) throws InterruptedException {
        OwnerState cached = cached(dependent, reference);
        if (cached != OwnerState.ABSENT) {
            return cached;
        }
        if (isGone(dependent, reference)) {
            return OwnerState.ABSENT;
        }
        Optional<ServedResource> resource =
                caches.resource(reference.getApiVersion(), reference.getKind());
        if (resource.isEmpty()) {
            return OwnerState.UNKNOWN;
        }
        String namespace = resource.get().namespaced() ? dependent.object().namespace() : "";
        if (resource.get().namespaced() && namespace.isEmpty()) {
            return OwnerState.UNKNOWN;
        }
        var place =
                new Place(
                        reference.getApiVersion(),
                        reference.getKind(),
                        new ObjectKey(namespace, reference.getName()),
                        reference.getUid());
        if (absent.contains(place)) {
            return OwnerState.ABSENT;
        }
        Optional<OwnerState> found =
                client.resource(resource.get().type())
                        .find(place.object())
                        .map(PartialObjectMetadata::getMetadata)
                        .filter(owner -> owner.getUid().equals(reference.getUid()))
                        .map(OwnerLookup::state);
        if (found.isEmpty()) {
            absent.add(place);
        }
        return found.orElse(OwnerState.ABSENT);
    }

    /** Whether there is an object of that uid, but where the dependent cannot have owners. */
    boolean isElsewhere(GcKey dependent, OwnerReference reference) {
        return caches.findUid(reference.getUid())
                .filter(owner -> !isReachable(dependent, owner))
                .isPresent();
    }

    private static boolean isReachable(GcKey dependent, Cached owner) {
        return !owner.resource().namespaced()
                || ObjectKey.of(owner.object()).namespace().equals(dependent.object().namespace());
    }

    private static boolean fits(OwnerReference reference, Cached owner) {
        ServedResource resource = owner.resource();
        return reference.getKind().equals(resource.kind())
                && ServedResource.groupOf(reference.getApiVersion()).equals(resource.group())
                && reference.getName().equals(owner.object().getMetadata().getName());
    }

    private static OwnerState state(ObjectMeta owner) {
        return DependentPlan.waitsForDependents(owner) ? OwnerState.WAITING : OwnerState.PRESENT;
    }
}
