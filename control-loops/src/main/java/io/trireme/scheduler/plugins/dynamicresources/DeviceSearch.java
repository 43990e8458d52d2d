package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.text;

import io.trireme.api.quantity.Quantity;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The backtracking search for all devices of one pod on one node. The first solution wins. */
final class DeviceSearch {
    /** The steps for parsing and adding one quantity. */
    private static final int QUANTITY_STEPS = 5;

    sealed interface Result {}

    record Found(List<Pick> picks) implements Result {}

    record NotFound(String reason) implements Result {}

    private final List<List<Request>> requests;
    private final Inventory.Offer offer;
    private final DeviceUsage usage;
    private final SearchBudget budget;

    /** The choices so far, and the only state that backtracking has to undo. */
    private final List<Pick> picks = new ArrayList<>();

    DeviceSearch(
            List<List<Request>> requests,
            Inventory.Offer offer,
            DeviceUsage usage,
            SearchBudget budget) {
        this.requests = requests;
        this.offer = offer;
        this.usage = usage;
        this.budget = budget;
    }

    /**
     * @throws ClaimException if a selector fails
     * @throws SearchBudget.ExhaustedException if the search is too costly
     */
    Result run() {
        Optional<String> shortage = findShortage();
        if (shortage.isEmpty() && satisfyFrom(0)) {
            return new Found(picks);
        }
        return new NotFound(
                offer.problem()
                        .or(() -> shortage)
                        .orElse("no combination of free devices satisfies all requests"));
    }

    /** Counts free devices. The search would try every permutation to learn that one is missing. */
    private Optional<String> findShortage() {
        for (List<Request> alternatives : requests) {
            if (alternatives.stream()
                    .allMatch(one -> free(one).limit(one.count).count() < one.count)) {
                return Optional.of(describeShortage(alternatives.getLast()));
            }
        }
        List<Request> competing =
                requests.stream()
                        .filter(alternatives -> alternatives.size() == 1)
                        .map(List::getFirst)
                        .filter(one -> !one.adminAccess)
                        .toList();
        long needed = competing.stream().mapToLong(one -> one.count).sum();
        var candidates = new HashSet<Device>();
        competing.forEach(one -> free(one).limit(needed).forEach(candidates::add));
        return candidates.size() < needed
                        && candidates.stream().noneMatch(device -> device.shareable)
                ? Optional.of("too few free devices for all requests together")
                : Optional.empty();
    }

    private Stream<Device> free(Request request) {
        return offer.devices().stream().filter(device -> fits(new Pick(request, device)));
    }

    private List<Device> selected(Request request) {
        return offer.devices().stream().filter(device -> request.selects(device, budget)).toList();
    }

    /** Evaluates no selector on a device that is taken, where an error must not stop the pod. */
    private String describeShortage(Request request) {
        List<Device> untaken =
                offer.devices().stream().filter(device -> !isTaken(request, device)).toList();
        List<Device> matching =
                untaken.stream().filter(device -> request.selects(device, budget)).toList();
        if (!matching.stream().allMatch(request::tolerates)) {
            return "untolerated device taint for " + request;
        }
        return (matching.isEmpty() && untaken.size() == offer.devices().size()
                        ? "no device matches "
                        : "too few free devices for ")
                + request;
    }

    private boolean satisfyFrom(int index) {
        if (index == requests.size()) {
            return true;
        }
        for (Request request : requests.get(index)) {
            budget.charge(1L + picks.size());
            // With a pool left out, it is unknown what all devices are.
            if (request.wantsAll && offer.problem().isPresent()) {
                return false;
            }
            List<Device> candidates = request.wantsAll ? selected(request) : offer.devices();
            long count = request.wantsAll ? candidates.size() : request.count;
            long inClaim =
                    picks.stream()
                            .filter(pick -> pick.request().claim.equals(request.claim))
                            .count();
            if (count > 0
                    && inClaim + count <= ResourceClaim.DEVICES_MAX
                    && choose(index, request, candidates, count)) {
                return true;
            }
        }
        return false;
    }

    private boolean choose(int index, Request request, List<Device> candidates, long missing) {
        if (missing == 0) {
            return satisfyFrom(index + 1);
        }
        for (int i = 0; i + missing <= candidates.size(); i++) {
            var pick = new Pick(request, candidates.get(i));
            if (fits(pick)) {
                picks.add(pick);
                if (choose(
                        index,
                        request,
                        candidates.subList(i + 1, candidates.size()),
                        missing - 1)) {
                    return true;
                }
                picks.removeLast();
            }
        }
        return false;
    }

    private boolean isTaken(Request request, Device device) {
        return !request.adminAccess && usage.of(device).exclusive();
    }

    private boolean fits(Pick pick) {
        Request request = pick.request();
        Device device = pick.device();
        budget.charge(1L + picks.size() + device.taints.size());
        return !isTaken(request, device)
                && !isPicked(pick)
                && request.selects(device, budget)
                && request.tolerates(device)
                && meetsConstraints(pick)
                && (request.adminAccess || (hasCapacity(pick) && hasCounters(device)));
    }

    private boolean isPicked(Pick pick) {
        for (Pick other : picks) {
            if (other.device().equals(pick.device()) && !pick.device().shareable) {
                boolean admin = pick.request().adminAccess || other.request().adminAccess;
                if (!admin || other.request().claim.equals(pick.request().claim)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean meetsConstraints(Pick pick) {
        for (JsonNode constraint : pick.request().constraints) {
            budget.charge((1L + picks.size()) * (1L + constraint.path("requests").size()));
            boolean match = constraint.hasNonNull("matchAttribute");
            String name = text(constraint, match ? "matchAttribute" : "distinctAttribute");
            JsonNode value = pick.device().attribute(name);
            if (value.isMissingNode()) {
                return false;
            }
            for (Pick other : picks) {
                if (other.request().claim.equals(pick.request().claim)
                        && other.request().isCoveredBy(constraint)
                        && value.equals(other.device().attribute(name)) != match) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean hasCapacity(Pick pick) {
        Device device = pick.device();
        if (!device.shareable) {
            return true;
        }
        var sum = new HashMap<>(usage.of(device).consumed());
        add(sum, pick.consumed());
        consumers()
                .filter(other -> other.device().equals(device))
                .forEach(other -> add(sum, other.consumed()));
        return device.json.path("capacity").propertyNames().stream()
                .allMatch(name -> sum.get(name).compareTo(Capacities.total(device, name)) <= 0);
    }

    /** A shared device takes its counters once. */
    private boolean hasCounters(Device device) {
        if (device.counters.isEmpty() || usage.of(device).allocated()) {
            return true;
        }
        var sum = new HashMap<String, Quantity>();
        Stream.concat(consumers().map(Pick::device), Stream.of(device))
                .filter(one -> one.pool.equals(device.pool) && !usage.of(one).allocated())
                .distinct()
                .forEach(one -> add(sum, one.counters));
        Map<String, Quantity> consumed = usage.consumedCounters(device.pool);
        for (String name : device.counters.keySet()) {
            Quantity needed = sum.get(name).add(consumed.getOrDefault(name, Quantity.ZERO));
            if (needed.compareTo(device.pool.counters.get(name)) > 0) {
                return false;
            }
        }
        return true;
    }

    private Stream<Pick> consumers() {
        return picks.stream().filter(pick -> !pick.request().adminAccess);
    }

    private void add(Map<String, Quantity> sum, Map<String, Quantity> amounts) {
        budget.charge((long) QUANTITY_STEPS * amounts.size());
        Capacities.add(sum, amounts);
    }
}
