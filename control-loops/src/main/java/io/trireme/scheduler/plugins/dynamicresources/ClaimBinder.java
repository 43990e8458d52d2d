package io.trireme.scheduler.plugins.dynamicresources;

import com.google.common.util.concurrent.Striped;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.Backoff;
import io.trireme.controllers.device.ClaimWriter;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.loop.TrackedReconciler;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.Status;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.MissingNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** The plugin's API calls. A failed binding keeps its reservation for the pod's next attempt. */
final class ClaimBinder {
    private static final Logger log = LoggerFactory.getLogger(ClaimBinder.class);
    private static final int CONCURRENCY = 32;
    private static final int PAGE_SIZE = 500;
    private static final int RESERVATION_ATTEMPTS = 5;
    private static final Duration CACHE_WAIT = Duration.ofSeconds(10);

    private final Handle handle;
    private final Informer<ResourceClaim> cache;
    private final PendingWrites pending;
    private final Duration timeout;

    /** Bounds the calls, and keeps the pods of one claim from conflicting with each other. */
    private final Striped<Lock> claimLocks = Striped.lock(CONCURRENCY);

    /** Guards the two fields below, which describe the last term that listed the claims. */
    private final Lock listLock = new ReentrantLock();

    private long listedTerm = -1;
    private long newestAllocation;

    ClaimBinder(
            Handle handle, Informer<ResourceClaim> cache, PendingWrites pending, Duration timeout) {
        this.handle = handle;
        this.cache = cache;
        this.pending = pending;
        this.timeout = timeout;
    }

    BindingConditions conditions(ResourceClaim claim) {
        return BindingConditions.of(claim, handle.clock().instant(), timeout);
    }

    /** Stores the allocations and reservations, and waits for the binding conditions. */
    Status bind(Pod pod, Attempt attempt) throws InterruptedException {
        try {
            if (!attempt.writes.isEmpty() && !showsEarlierTerms(attempt.cacheRevision)) {
                return Status.error("the cache does not show all allocated devices yet");
            }
            var reserved = new ArrayList<ResourceClaim>();
            for (ResourceClaim claim : attempt.demand.claims) {
                Lock lock = claimLocks.get(ObjectKey.of(claim));
                lock.lockInterruptibly();
                try {
                    reserved.add(
                            claim.allocated()
                                    ? reserve(pod, claim)
                                    : allocate(pod, attempt.writes.get(claim.name())));
                } finally {
                    lock.unlock();
                }
            }
            recordExtendedClaim(pod, attempt.demand.extended);
            awaitConditions(pod, reserved);
            return Status.SUCCESS;
        } catch (ClaimException e) {
            return Status.unresolvable(e.getMessage());
        } catch (ApiClientException e) {
            return TrackedReconciler.isControlPlaneFailure(e)
                    ? Status.error(e.getMessage())
                    : Status.unresolvable(e.getMessage());
        } catch (ApiUnreachableException e) {
            return Status.error(e.getMessage());
        }
    }

    /**
     * The fence makes the writes of earlier leaders older than this term. The informer of a quiet
     * cluster does not reach that revision, so one consistent list per term says how far it has to
     * be.
     */
    private boolean showsEarlierTerms(long cacheRevision) throws InterruptedException {
        long begin = handle.client().fence().orElseThrow().begin();
        if (cacheRevision >= begin) {
            return true;
        }
        listLock.lockInterruptibly();
        try {
            if (listedTerm != begin) {
                newestAllocation = readNewestAllocation();
                listedTerm = begin;
            }
            return cacheRevision >= newestAllocation;
        } finally {
            listLock.unlock();
        }
    }

    private long readNewestAllocation() throws InterruptedException {
        long newest = 0;
        String next = "";
        do {
            var page =
                    handle.client()
                            .resource(ResourceClaim.class)
                            .list("", ListOptions.ALL.withPage(PAGE_SIZE, next));
            newest =
                    page.items().stream()
                            .filter(ResourceClaim::allocated)
                            .mapToLong(ResourceClaim::revision)
                            .reduce(newest, Math::max);
            next = page.continueToken();
        } while (!next.isEmpty());
        return newest;
    }

    private ResourceClaim allocate(Pod pod, PendingWrites.Write write) throws InterruptedException {
        ResourceClaim stored =
                write.claim.stored() ? readUnchanged(write.claim) : create(write.claim);
        ResourceClaim base = writer().protect(stored, true);
        if (!Finalizers.has(base, ResourceClaim.FINALIZER)) {
            throw changed(base);
        }
        write.base = Optional.of(base);
        return writer().allocate(base, write.allocation, pod);
    }

    /** Waits for the informer, in which a missing claim would count as deleted. */
    private ResourceClaim create(ResourceClaim claim) throws InterruptedException {
        ResourceClaim created = handle.client().resource(ResourceClaim.class).create(claim);
        if (!cache.awaitRevision(created.getMetadata().getResourceVersion(), CACHE_WAIT)) {
            throw new ClaimException(
                    "the cache does not show resourceclaim \"" + claim.name() + "\" yet");
        }
        return created;
    }

    /** Also removes the entry of an earlier attempt, if this node needs no claim. */
    private void recordExtendedClaim(Pod pod, Optional<ExtendedClaim> extended)
            throws InterruptedException {
        if (extended.isPresent() || PodResourceClaims.findExtended(pod).isPresent()) {
            var uid = Map.of("uid", pod.getMetadata().getUid());
            var status =
                    Collections.singletonMap(
                            "extendedResourceClaimStatus",
                            extended.map(ExtendedClaim::podStatus).orElse(null));
            handle.client()
                    .resource(Pod.class)
                    .patchStatus(
                            ObjectKey.of(pod),
                            PatchType.MERGE,
                            Map.of("metadata", uid, "status", status));
        }
    }

    private ResourceClaim reserve(Pod pod, ResourceClaim cached) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            ResourceClaim stored = readUnchanged(cached);
            try {
                return stored.reservedFor(pod) ? stored : writer().reserve(stored, pod);
            } catch (ApiClientException e) {
                if (!e.isConflict() || attempt == RESERVATION_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ResourceClaim readUnchanged(ResourceClaim cached) throws InterruptedException {
        return requireUnchanged(
                cached, handle.client().resource(ResourceClaim.class).find(ObjectKey.of(cached)));
    }

    private static ResourceClaim requireUnchanged(
            ResourceClaim known, Optional<ResourceClaim> current) {
        return current.filter(one ->
                        one.uid().equals(known.uid())
                                && one.allocation().equals(known.allocation()))
                .orElseThrow(() -> changed(known));
    }

    private static ClaimException changed(ResourceClaim claim) {
        return new ClaimException("resourceclaim \"" + claim.name() + "\" changed in the meantime");
    }

    private void awaitConditions(Pod pod, List<ResourceClaim> reserved)
            throws InterruptedException {
        if (areReady(reserved)) {
            return;
        }
        handle.events()
                .normal(
                        pod,
                        "BindingConditionsPending",
                        "waiting for the binding conditions of devices");
        var backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
        do {
            Thread.sleep(backoff.next());
        } while (!areReady(reserved));
    }

    private boolean areReady(List<ResourceClaim> reserved) {
        boolean ready = true;
        for (ResourceClaim written : reserved) {
            ResourceClaim claim =
                    requireUnchanged(
                            written,
                            cache.find(ObjectKey.of(written))
                                    .map(cached ->
                                            cached.revision() > written.revision()
                                                    ? cached
                                                    : written));
            BindingConditions state = conditions(claim);
            Optional<String> failure = state.findFailure(claim);
            if (failure.isPresent()) {
                throw new ClaimException(failure.get());
            }
            ready &= state == BindingConditions.MET;
        }
        return ready;
    }

    /**
     * Gives up an allocation. If it was sent and not applied, removing the finalizer changes the
     * claim's version, so that it never will be. If it was applied, the removal is a conflict.
     */
    void abandon(PendingWrites.Write write) {
        write.base.ifPresentOrElse(
                base -> settle(write, () -> writer().protect(base, false)),
                () -> write.cleared.complete(null));
        pending.prune(write.claim);
    }

    /** Removes a pending pod from a claim, which is deallocated if it has no other consumer. */
    PendingWrites.Write release(ResourceClaim claim, String podUid) {
        PendingWrites.Write write = pending.add(claim, MissingNode.getInstance());
        write.base = Optional.of(claim);
        settle(write, () -> writer().release(claim, Set.of(podUid)));
        return write;
    }

    /** The end of the term also settles a write: the next term's fence rejects it. */
    private void settle(PendingWrites.Write write, Handle.ApiWork change) {
        try {
            handle.runAsync(
                    "claim-" + ObjectKey.of(write.claim), () -> repeatUntilSettled(write, change));
        } catch (IllegalStateException _) {
            write.cleared.complete(null);
        }
    }

    private void repeatUntilSettled(PendingWrites.Write write, Handle.ApiWork change)
            throws InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));
        try {
            while (!pending.isSettled(write)) {
                tryChange(write, change);
                Thread.sleep(backoff.next());
            }
        } catch (InterruptedException e) {
            write.cleared.complete(null);
            throw e;
        }
        write.cleared.complete(null);
    }

    private static void tryChange(PendingWrites.Write write, Handle.ApiWork change)
            throws InterruptedException {
        try {
            change.run();
        } catch (RuntimeException e) {
            if (!(e instanceof ApiClientException rejected && rejected.isConflict())) {
                log.atWarn()
                        .addKeyValue("claim", ObjectKey.of(write.claim))
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot release a resource claim, retrying");
            }
        }
    }

    private ClaimWriter writer() {
        return new ClaimWriter(handle.client());
    }
}
