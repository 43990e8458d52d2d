package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.flag;
import static io.trireme.api.kinds.Fields.number;
import static io.trireme.api.kinds.Fields.text;

import io.trireme.api.quantity.Quantity;
import io.trireme.controllers.device.ResourceSlice;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The current generation of a driver's pool. It does not change after its construction. */
final class Pool {
    final String id;
    final String driver;
    final String name;
    final Map<Reach, List<Device>> devices = new LinkedHashMap<>();

    /** The totals, by {@code SET/COUNTER}. */
    final Map<String, Quantity> counters = new HashMap<>();

    /** The reason why none of its devices may be allocated. */
    final Optional<String> problem;

    final boolean hasBindingConditions;

    Pool(Collection<ResourceSlice> published) {
        List<ResourceSlice> slices = ResourceSlice.current(published);
        JsonNode first = slices.getFirst().spec();
        id = slices.getFirst().poolId();
        driver = text(first, "driver");
        name = text(first, "pool", "name");
        slices.forEach(slice -> read(slice.spec()));
        hasBindingConditions =
                all().anyMatch(device -> !device.json.path("bindingConditions").isEmpty());
        problem =
                slices.size() == number(first, "pool", "resourceSliceCount")
                        ? findFault(slices)
                                .map(fault -> "resource pool " + id + " is invalid: " + fault)
                        : Optional.of("resource pool " + id + " is incomplete");
    }

    Stream<Device> all() {
        return devices.values().stream().flatMap(List::stream);
    }

    static Map<String, Quantity> counters(String setName, JsonNode set) {
        var amounts = new HashMap<String, Quantity>();
        for (var counter : set.path("counters").properties()) {
            amounts.put(
                    setName + "/" + counter.getKey(),
                    Capacities.quantity(counter.getValue().path("value")));
        }
        return amounts;
    }

    private void read(JsonNode slice) {
        slice.path("sharedCounters")
                .forEach(set -> counters.putAll(counters(text(set, "name"), set)));
        Reach common = Reach.of(slice);
        for (JsonNode json : slice.path("devices")) {
            Reach reach = flag(slice, "perDeviceNodeSelection") ? Reach.of(json) : common;
            devices.computeIfAbsent(reach, _ -> new ArrayList<>())
                    .add(new Device(this, json, reach));
        }
    }

    private Optional<String> findFault(List<ResourceSlice> slices) {
        return findDuplicate(slices, "devices")
                .or(() -> findDuplicate(slices, "sharedCounters"))
                .or(this::findUnknownCounter);
    }

    private Optional<String> findUnknownCounter() {
        return all().flatMap(device -> device.counters.keySet().stream())
                .filter(counter -> !counters.containsKey(counter))
                .findFirst()
                .map(counter -> "counter " + counter + " not found");
    }

    private static Optional<String> findDuplicate(List<ResourceSlice> slices, String list) {
        var seen = new HashSet<String>();
        for (ResourceSlice slice : slices) {
            for (JsonNode element : slice.spec().path(list)) {
                if (!seen.add(text(element, "name"))) {
                    return Optional.of("duplicate name " + text(element, "name") + " in " + list);
                }
            }
        }
        return Optional.empty();
    }
}
