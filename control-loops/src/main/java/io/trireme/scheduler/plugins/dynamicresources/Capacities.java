package io.trireme.scheduler.plugins.dynamicresources;

import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The capacity that a request consumes of a device (KEP-5075). */
final class Capacities {
    private Capacities() {}

    static Quantity quantity(JsonNode json) {
        return Quantity.parse(json.asString("0"));
    }

    /** An amount for each of the device's capacities; empty if it could never serve the request. */
    static Optional<Map<String, Quantity>> consumed(JsonNode request, Device device) {
        JsonNode wanted = request.path("capacity").path("requests");
        if (wanted.isEmpty() && !device.shareable) {
            return Optional.of(Map.of());
        }
        JsonNode offered = device.json.path("capacity");
        if (!wanted.propertyNames().stream().allMatch(offered::has)) {
            return Optional.empty();
        }
        var amounts = new TreeMap<String, Quantity>();
        for (String name : offered.propertyNames()) {
            Quantity total = total(device, name);
            JsonNode policy = offered.path(name).path("requestPolicy");
            Optional<Quantity> amount =
                    wanted.has(name)
                            ? roundUp(quantity(wanted.get(name)), policy)
                            : Optional.of(
                                    policy.hasNonNull("default")
                                            ? quantity(policy.get("default"))
                                            : total);
            // A negative share would make room for more than the device has.
            if (amount.isEmpty()
                    || amount.get().signum() < 0
                    || amount.get().compareTo(total) > 0) {
                return Optional.empty();
            }
            amounts.put(name, amount.get());
        }
        return Optional.of(amounts);
    }

    static Quantity total(Device device, String name) {
        return quantity(device.json.path("capacity").path(name).path("value"));
    }

    static void add(Map<String, Quantity> sum, Map<String, Quantity> amounts) {
        amounts.forEach((name, amount) -> sum.merge(name, amount, Quantity::add));
    }

    private static Optional<Quantity> roundUp(Quantity wanted, JsonNode policy) {
        if (!policy.path("validValues").isEmpty()) {
            return policy.get("validValues")
                    .valueStream()
                    .map(Capacities::quantity)
                    .filter(valid -> valid.compareTo(wanted) >= 0)
                    .min(Comparator.naturalOrder());
        }
        JsonNode range = policy.path("validRange");
        if (!range.isObject()) {
            return Optional.of(wanted);
        }
        BigDecimal min = quantity(range.path("min")).amount();
        BigDecimal step = quantity(range.path("step")).amount();
        BigDecimal above = wanted.amount().subtract(min).max(BigDecimal.ZERO);
        if (step.signum() > 0) {
            above = above.divide(step, 0, RoundingMode.CEILING).multiply(step);
        }
        return Optional.of(new Quantity(min.add(above), wanted.format()))
                .filter(amount ->
                        !range.hasNonNull("max")
                                || amount.compareTo(quantity(range.get("max"))) <= 0);
    }
}
