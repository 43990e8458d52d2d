package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.flag;

import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The use of devices by other claims, read once per attempt. Admin access is no use. */
final class DeviceUsage {
    /**
     * @param exclusive whether a claim has the whole device
     * @param consumed the sum of the shares
     */
    record Use(boolean allocated, boolean exclusive, Map<String, Quantity> consumed) {}

    private static final Use FREE = new Use(false, false, Map.of());

    private final Function<String, List<JsonNode>> results;
    private final Map<Device, Use> uses = new HashMap<>();
    private final Map<Pool, Map<String, Quantity>> counters = new HashMap<>();

    /**
     * @param results finds the allocation results of a device id
     */
    DeviceUsage(Function<String, List<JsonNode>> results) {
        this.results = results;
    }

    Use of(Device device) {
        return uses.computeIfAbsent(device, this::read);
    }

    Map<String, Quantity> consumedCounters(Pool pool) {
        return counters.computeIfAbsent(pool, this::sumCounters);
    }

    private Map<String, Quantity> sumCounters(Pool pool) {
        var sum = new HashMap<String, Quantity>();
        pool.all()
                .filter(device -> of(device).allocated())
                .forEach(device -> Capacities.add(sum, device.counters));
        return sum;
    }

    private Use read(Device device) {
        List<JsonNode> holders =
                results.apply(device.id).stream()
                        .filter(result -> !flag(result, "adminAccess"))
                        .toList();
        if (holders.isEmpty()) {
            return FREE;
        }
        var consumed = new HashMap<String, Quantity>();
        for (JsonNode holder : holders) {
            for (var share : holder.path("consumedCapacity").properties()) {
                consumed.merge(
                        share.getKey(), Capacities.quantity(share.getValue()), Quantity::add);
            }
        }
        return new Use(
                true,
                !device.shareable
                        || holders.stream().anyMatch(result -> !result.hasNonNull("shareID")),
                consumed);
    }
}
