package io.trireme.scheduler.plugins.dynamicresources;

import io.trireme.controllers.device.ResourceClaim;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The attempt to satisfy one set of claims during a scheduling cycle. */
final class Attempt {
    static final Status COMPILING = Status.unresolvable("device selectors are being compiled");
    private static final String NO_DEVICES = "cannot allocate all claims";
    private static final int ALTERNATIVES_MAX = 8;

    final PodDemand demand;

    /** A revision that the claim informer had reached before any use of a device was read. */
    final long cacheRevision;

    /** The new allocations by claim name, from Reserve on. */
    final Map<String, PendingWrites.Write> writes = new HashMap<>();

    /** The allocated claims that were the reason for a rejection. */
    final Set<ResourceClaim> obstacles = new HashSet<>();

    /** Work whose end may help the pod, and which no cluster event reports. */
    final List<CompletableFuture<?>> awaited = new ArrayList<>();

    private final Map<ResourceClaim, Reach> allocated = new LinkedHashMap<>();
    private final Inventory inventory;
    private Status readiness = Status.SUCCESS;
    private final DeviceUsage usage;
    private final SearchBudget budget;
    private final Map<String, Status> statuses = new HashMap<>();
    private final Map<String, List<Pick>> picks = new HashMap<>();

    Attempt(
            PodDemand demand,
            long cacheRevision,
            Inventory inventory,
            PendingWrites pending,
            SearchBudget budget) {
        this.demand = demand;
        this.cacheRevision = cacheRevision;
        this.inventory = inventory;
        this.budget = budget;
        usage = new DeviceUsage(id -> pending.results(id, write -> awaited.add(write.cleared)));
        demand.claims.stream()
                .filter(ResourceClaim::allocated)
                .forEach(claim -> allocated.put(claim, Reach.of(claim.allocation())));
    }

    /** Checks what does not depend on the node. A rejection then applies to every node. */
    void checkClaims(PendingWrites pending, ClaimBinder binder) {
        CompletableFuture<?> compilation = demand.compilation();
        if (!compilation.isDone()) {
            awaited.add(compilation);
            readiness = COMPILING;
        }
        for (ResourceClaim claim : demand.claims) {
            Optional<PendingWrites.Write> write = pending.find(claim);
            Optional<String> failure = binder.conditions(claim).findFailure(claim);
            if (write.isPresent()) {
                awaited.add(write.get().cleared);
                readiness =
                        Status.unresolvable(
                                "resourceclaim \""
                                        + claim.name()
                                        + "\" is being allocated or released");
            } else if (failure.isPresent()) {
                obstacles.add(claim);
                readiness = Status.unresolvable(failure.get());
            }
        }
    }

    Status readiness() {
        return readiness;
    }

    /** The result does not depend on the node's pods, so preemption's dry runs share it. */
    Status filter(NodeInfo node) {
        return statuses.computeIfAbsent(node.name(), _ -> evaluate(node));
    }

    List<Pick> picks(String nodeName) {
        return picks.getOrDefault(nodeName, List.of());
    }

    /** Higher where earlier subrequests are satisfied. */
    long score(String nodeName) {
        Set<Request> chosen =
                picks(nodeName).stream().map(Pick::request).collect(Collectors.toSet());
        long score = 0;
        for (List<Request> alternatives : demand.requests) {
            for (int i = 0; i < alternatives.size(); i++) {
                if (alternatives.size() > 1 && chosen.contains(alternatives.get(i))) {
                    score += ALTERNATIVES_MAX - i;
                }
            }
        }
        return score;
    }

    private Status evaluate(NodeInfo node) {
        if (!readiness.isSuccess()) {
            return readiness;
        }
        for (var claim : allocated.entrySet()) {
            if (!claim.getValue().includes(node)) {
                obstacles.add(claim.getKey());
                return Status.unresolvable("resourceclaim not available on the node");
            }
        }
        return demand.requests.isEmpty() ? Status.SUCCESS : search(node);
    }

    private Status search(NodeInfo node) {
        budget.beginNode();
        try {
            var search =
                    new DeviceSearch(demand.requests, inventory.offer(node, budget), usage, budget);
            return switch (search.run()) {
                case DeviceSearch.Found found -> {
                    picks.put(node.name(), found.picks());
                    yield Status.SUCCESS;
                }
                case DeviceSearch.NotFound(var reason) ->
                        Status.unresolvable(NO_DEVICES + ": " + reason);
            };
        } catch (ClaimException e) {
            return Status.postponed(e.getMessage());
        } catch (SearchBudget.ExhaustedException _) {
            return budget.isThrottled() && picks.isEmpty()
                    ? Status.postponed("the search for devices is costly and waits for its turn")
                    : Status.unresolvable(NO_DEVICES + ": the search exceeds the cost limit");
        } finally {
            budget.endNode();
        }
    }
}
