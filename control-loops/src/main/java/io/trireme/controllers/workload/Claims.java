package io.trireme.controllers.workload;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out a {@link ClaimPlan}: adopts objects that an owner selects and nobody controls, and
 * releases those it no longer selects. Before the first adoption the owner is read from the server,
 * since a stale cache may hold an owner that is gone or dying.
 */
public final class Claims<O extends HasMetadata, T extends HasMetadata> {
    private static final String OWNERS = "ownerReferences";

    private final ResourceClient<O> owners;
    private final ResourceClient<T> dependents;

    public Claims(ResourceClient<O> owners, ResourceClient<T> dependents) {
        this.owners = requireNonNull(owners, "owners");
        this.dependents = requireNonNull(dependents, "dependents");
    }

    /**
     * The objects the owner has after adopting and releasing.
     *
     * @param reference what makes the owner an object's controller
     */
    public List<T> claim(O owner, OwnerReference reference, ClaimPlan<T> plan)
            throws InterruptedException {
        for (T released : plan.release()) {
            Optional<T> _ =
                    MetadataLists.set(dependents, released, OWNERS, others(released, reference));
        }
        List<T> owned = new ArrayList<>(plan.owned());
        if (plan.adopt().isEmpty() || !alive(owner)) {
            return owned;
        }
        for (T orphan : plan.adopt()) {
            List<OwnerReference> more = new ArrayList<>(others(orphan, reference));
            more.add(reference);
            MetadataLists.set(dependents, orphan, OWNERS, more).ifPresent(owned::add);
        }
        return owned;
    }

    /** The references to other owners. An orphan may name this one, though not as controller. */
    private List<OwnerReference> others(T dependent, OwnerReference reference) {
        return Owners.references(dependent.getMetadata()).stream()
                .filter(other -> !other.getUid().equals(reference.getUid()))
                .toList();
    }

    private boolean alive(O owner) throws InterruptedException {
        return owners.find(ObjectKey.of(owner))
                .map(HasMetadata::getMetadata)
                .filter(now -> now.getUid().equals(owner.getMetadata().getUid()))
                .filter(now -> now.getDeletionTimestamp() == null)
                .isPresent();
    }
}
