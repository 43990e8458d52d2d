package io.trireme.scheduler.plugins.dynamicresources;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.pod.Timestamps;
import io.trireme.api.text.Durations;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceSlice;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.Owners;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Scores;
import io.trireme.scheduler.framework.Status;

import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Places a pod where its ResourceClaims can get devices, and allocates them before the binding. */
public final class DynamicResources
        implements Plugin.PreEnqueue,
                Plugin.PreFilter,
                Plugin.Filter,
                Plugin.PostFilter,
                Plugin.PreScore,
                Plugin.Score,
                Plugin.Reserve,
                Plugin.PreBind,
                Plugin.Indexing {
    private static final CycleState.Key<Attempts> ATTEMPTS =
            new CycleState.Key<>("DynamicResources");
    private static final CycleState.Key<Attempt> RESERVED =
            new CycleState.Key<>("ReserveDynamicResources");
    private static final String BY_EXTENDED_OWNER = "extendedResourcesOf";

    private final Handle handle;
    private final Informer<ResourceClaim> claims;
    private final Informer<DeviceClass> classes;
    private final Inventory inventory = new Inventory();
    private final ExtendedResources extended;
    private final PendingWrites pending;
    private final SelectorCache selectors;
    private final SearchBudget.Throttle throttle;
    private final ClaimBinder binder;

    public DynamicResources(PluginArguments arguments, Handle handle) {
        this.handle = handle;
        claims = handle.informers().informer(ResourceClaim.class);
        classes = handle.informers().informer(DeviceClass.class);
        extended = ExtendedResources.of(handle);
        extended.enableFor(handle.profileName());
        claims.addIndex(BY_EXTENDED_OWNER, ExtendedClaim::owner);
        pending = handle.shared(PendingWrites.class, () -> new PendingWrites(claims));
        selectors = handle.shared(SelectorCache.class, SelectorCache::new);
        throttle =
                handle.shared(
                        SearchBudget.Throttle.class,
                        () -> new SearchBudget.Throttle(System::nanoTime));
        binder = new ClaimBinder(handle, claims, pending, bindingTimeout(arguments));
    }

    /** An invalid value only warns, because released configuration files may have one. */
    private static Duration bindingTimeout(PluginArguments arguments) {
        Optional<Duration> given =
                Durations.parse(arguments.field("bindingTimeout").asString(""))
                        .filter(Duration::isPositive);
        if (given.isEmpty() && arguments.has("bindingTimeout")) {
            LoggerFactory.getLogger(DynamicResources.class)
                    .warn(
                            "bindingTimeout of DynamicResources is not a positive duration; using 10m");
        }
        return given.orElse(Duration.ofMinutes(10));
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(ResourceClaim.class, Action.values()).when(DynamicResources::helps),
                QueueingHint.on(ResourceSlice.class, Action.values()),
                QueueingHint.on(DeviceClass.class, Action.values()),
                QueueingHint.on(Node.class, Action.UPDATE)
                        .when((_, event) ->
                                event.changes(Fields::labels)
                                        || event.changes(DynamicResources::allocatable)));
    }

    private static Object allocatable(Node node) {
        return node.getStatus() == null ? Map.of() : node.getStatus().getAllocatable();
    }

    /** Merged events can hide an allocation and its end; the finalizer's removal comes last. */
    private static boolean helps(PodInfo pod, ClusterEvent<ResourceClaim> event) {
        boolean freesDevices =
                switch (event.action()) {
                    case ADD -> false;
                    case UPDATE ->
                            event.before().orElseThrow().allocated()
                                    ? event.changes(ResourceClaim::allocation)
                                    : !Finalizers.has(event.object(), ResourceClaim.FINALIZER);
                    case DELETE -> true;
                };
        return freesDevices
                || Owners.isControlledBy(event.object(), pod.pod())
                || PodResourceClaims.all(pod.pod()).contains(ObjectKey.of(event.object()));
    }

    @Override
    public void objectChanged(ClusterEvent<?> event) {
        switch (event.object()) {
            case ResourceSlice slice when event.after().isEmpty() -> inventory.remove(slice);
            case ResourceSlice slice -> inventory.put(slice);
            case ResourceClaim claim -> pending.prune(claim);
            case DeviceClass changed -> extended.update(changed, event.after().isPresent());
            default -> {}
        }
    }

    /** Holds a pod back during the waits that are normal. PreFilter reports the other problems. */
    @Override
    public Status preEnqueue(PodInfo pod) {
        if (!needsDevices(pod)) {
            return Status.SUCCESS;
        }
        try {
            CompletableFuture<?> compilation = demand(pod, extended.requestedBy(pod)).compilation();
            if (compilation.isDone()) {
                return Status.SUCCESS;
            }
            retryAfter(compilation, pod.key());
            return Attempt.COMPILING;
        } catch (ClaimException e) {
            boolean generating =
                    !PodResourceClaims.ungenerated(pod.pod()).isEmpty()
                            || PodResourceClaims.generated(pod.pod()).stream()
                                    .anyMatch(key -> claims.find(key).isEmpty());
            return generating ? Status.unresolvable(e.getMessage()) : Status.SUCCESS;
        }
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        if (!needsDevices(pod)) {
            return PreFilterResult.SKIP;
        }
        var budget = new SearchBudget(throttle);
        try {
            var attempts =
                    new Attempts(
                            extended.requestedBy(pod),
                            lacking -> newAttempt(demand(pod, lacking), budget));
            state.write(ATTEMPTS, attempts);
            return PreFilterResult.of(attempts.plain.readiness());
        } catch (ClaimException e) {
            return PreFilterResult.of(Status.unresolvable(e.getMessage()));
        }
    }

    private Attempt newAttempt(PodDemand demand, SearchBudget budget) {
        var attempt =
                new Attempt(
                        demand,
                        Long.parseLong(claims.lastResourceVersion()),
                        inventory,
                        pending,
                        budget);
        attempt.checkClaims(pending, binder);
        return attempt;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        try {
            return state.read(ATTEMPTS).on(node).filter(node);
        } catch (ClaimException e) {
            return Status.unresolvable(e.getMessage());
        }
    }

    @Override
    public PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis) {
        var obstacles = new HashSet<ResourceClaim>();
        for (Attempt attempt : state.find(ATTEMPTS).map(Attempts::all).orElse(List.of())) {
            attempt.awaited.forEach(work -> retryAfter(work, pod.key()));
            obstacles.addAll(attempt.obstacles);
        }
        var held = new ArrayList<>(claims.byIndex(BY_EXTENDED_OWNER, pod.uid()));
        PodResourceClaims.all(pod.pod()).forEach(key -> claims.find(key).ifPresent(held::add));
        if (release(pod, held, obstacles)) {
            return PostFilterResult.of(
                    Status.unresolvable("deallocation of ResourceClaim started"));
        }
        if (diagnosis.rejectedByPreFilter()
                && diagnosis.otherNodes().code() != Status.Code.UNSCHEDULABLE) {
            // Kubernetes' plugin misses its cycle state if an earlier PreFilter ended the cycle.
            return PostFilterResult.of(
                    needsDevices(pod) ? Status.unresolvable() : Status.unresolvable("not found"));
        }
        return PostFilterResult.of(Status.unschedulable("no new claims to deallocate"));
    }

    /** Gives up the pod's reservations, and deallocates the unused claims that are in its way. */
    private boolean release(
            PodInfo pod, List<ResourceClaim> candidates, Set<ResourceClaim> obstacles) {
        boolean released = false;
        for (ResourceClaim claim : candidates) {
            if (pending.find(claim).isPresent()) {
                continue;
            }
            boolean unused =
                    claim.consumers().isEmpty() && Finalizers.has(claim, ResourceClaim.FINALIZER);
            if (claim.reservedFor(pod.pod()) || (unused && obstacles.contains(claim))) {
                retryAfter(binder.release(claim, pod.uid()).cleared, pod.key());
                released = true;
            }
        }
        return released;
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        var requests = state.find(ATTEMPTS).map(attempts -> attempts.plain.demand.requests);
        return requests.isPresent() && requests.get().stream().anyMatch(list -> list.size() > 1)
                ? Status.SUCCESS
                : Status.SKIP;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        return state.read(ATTEMPTS).on(node).score(node.name());
    }

    @Override
    public void normalizeScores(CycleState state, PodInfo pod, long[] scores) {
        Scores.scaleToHighest(scores, false);
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
        if (!needsDevices(pod)) {
            return Status.SUCCESS;
        }
        NodeInfo node = handle.snapshot().findNode(nodeName).orElseThrow();
        // A profile may have disabled the filter.
        Status status = filter(state, pod, node);
        if (!status.isSuccess()) {
            return status;
        }
        Attempt attempt = state.read(ATTEMPTS).on(node);
        state.write(RESERVED, attempt);
        var leftOver = new ArrayList<>(claims.byIndex(BY_EXTENDED_OWNER, pod.uid()));
        for (ResourceClaim claim : attempt.demand.claims) {
            leftOver.removeIf(one -> one.name().equals(claim.name()));
            if (!claim.allocated()) {
                ObjectNode allocation =
                        AllocationResults.of(
                                claim, attempt.picks(nodeName), nodeName, handle.random());
                allocation.put("allocationTimestamp", Timestamps.format(handle.clock().instant()));
                attempt.writes.put(claim.name(), pending.add(claim, allocation));
            }
        }
        release(pod, leftOver, Set.of());
        return Status.SUCCESS;
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
        state.find(RESERVED).ifPresent(attempt -> attempt.writes.values().forEach(binder::abandon));
    }

    @Override
    public boolean needsPreBind(CycleState state) {
        return state.find(RESERVED).isPresent();
    }

    @Override
    public Status preBind(CycleState state, PodInfo pod, String nodeName)
            throws InterruptedException {
        Optional<Attempt> attempt = state.find(RESERVED);
        return attempt.isPresent() ? binder.bind(pod.pod(), attempt.get()) : Status.SUCCESS;
    }

    private PodDemand demand(PodInfo pod, Map<String, String> extendedClasses) {
        return new PodDemand(pod.pod(), extendedClasses, claims, classes::find, selectors);
    }

    private void retryAfter(CompletableFuture<?> work, ObjectKey pod) {
        var _ = work.whenComplete((_, _) -> handle.activate(pod));
    }

    private boolean needsDevices(PodInfo pod) {
        return !extended.requestedBy(pod).isEmpty()
                || PodResourceClaims.findExtended(pod.pod()).isPresent()
                || !PodResourceClaims.entries(pod.pod()).isEmpty();
    }
}
