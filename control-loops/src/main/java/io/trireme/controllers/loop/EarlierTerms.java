package io.trireme.controllers.loop;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.Fence;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps a new leader from acting on caches that do not show yet what the leaders before it did to
 * the pods of an owner: it would make a missing one twice, or delete one too many.
 *
 * <p>All that they wrote is older than the present term, since the fence refuses what comes later,
 * so caches that have reached its begin show it. Until then the first step for an owner begins with
 * a read past the caches. One per controller and term; any thread may use it.
 */
public final class EarlierTerms<T extends HasMetadata> {
    private final LeaderTerm term;

    /** The revision at which the term began. */
    private final long begin;

    private final Informer<T> owners;
    private final Informer<Pod> pods;
    private final OwnerWrites<T, Pod> writes;
    private final ResourceClient<T> storedOwners;
    private final ResourceClient<Pod> storedPods;

    /** Uids of owners that were read past the caches. */
    private final Set<String> met = ConcurrentHashMap.newKeySet();

    /**
     * @param writes what is found past the caches is remembered there, to be waited for
     */
    public EarlierTerms(
            LeaderTerm term,
            Class<T> kind,
            Informer<T> owners,
            Informer<Pod> pods,
            OwnerWrites<T, Pod> writes) {
        this.term = requireNonNull(term, "term");
        this.begin = term.client().fence().map(Fence::begin).orElse(0L);
        this.owners = requireNonNull(owners, "owners");
        this.pods = requireNonNull(pods, "pods");
        this.writes = requireNonNull(writes, "writes");
        this.storedOwners = term.client().resource(kind);
        this.storedPods = term.client().resource(Pod.class);
    }

    /**
     * Whether the caches show all earlier terms, so that {@link #shown} is not needed. Call it
     * before reading them: they may catch up while a plan is being made from older objects.
     */
    public boolean caughtUp() {
        return reached(owners) && reached(pods);
    }

    /**
     * Whether pods may be made and deleted for an owner by what the caches show. If not, plan again
     * when {@link OwnerWrites#findSettled} finds the owner. One that is gone is an exception with
     * code 404.
     *
     * @param cached the owner's pods as the cache shows them
     */
    public boolean shown(T owner, LabelSelector selector, Collection<Pod> cached)
            throws InterruptedException {
        String uid = owner.getMetadata().getUid();
        if (met.contains(uid)) {
            return true;
        }
        ObjectKey key = ObjectKey.of(owner);
        List<Pod> stored =
                new OwnedPods(owner, writes.ofDependents(), term).stored(selector).items();
        writes.ofDependents().resolve(key, stored);
        Set<String> present =
                stored.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
        for (Pod pod : cached) {
            if (!present.contains(pod.getMetadata().getUid())) {
                awaitLoss(key, pod);
            }
        }
        writes.ofOwner().wrote(key, storedOwners.require(key));
        met.add(uid);
        return false;
    }

    /** A pod that is no longer the owner's: deleted, or without its labels. */
    private void awaitLoss(ObjectKey owner, Pod pod) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        Optional<Pod> now =
                storedPods
                        .find(ObjectKey.of(pod))
                        .filter(one -> one.getMetadata().getUid().equals(uid));
        if (now.isPresent()) {
            writes.ofDependents().wrote(owner, now.get());
        } else {
            writes.ofDependents().deleted(owner, pod);
        }
    }

    private boolean reached(Informer<?> cache) {
        String revision = cache.lastResourceVersion();
        return !revision.isEmpty() && Long.parseLong(revision) >= begin;
    }
}
