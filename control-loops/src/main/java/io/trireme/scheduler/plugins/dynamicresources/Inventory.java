package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.text;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;

import io.trireme.controllers.device.ResourceSlice;
import io.trireme.scheduler.framework.NodeInfo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** The published devices by node. A pool is parsed when a pod needs it. Not thread-safe. */
final class Inventory {
    /**
     * The devices that one node can use.
     *
     * @param problem describes a pool that was left out
     */
    record Offer(List<Device> devices, Optional<String> problem) {}

    /** Devices that need no preparation before binding come first. */
    private static final Comparator<Pool> ORDER =
            Comparator.<Pool, Boolean>comparing(pool -> pool.hasBindingConditions)
                    .thenComparing(pool -> pool.id);

    private final Map<String, ResourceSlice> byUid = new HashMap<>();
    private final ListMultimap<String, ResourceSlice> byPool = ArrayListMultimap.create();

    /** One pool id per slice. Slices that name no node are under the empty name. */
    private final ListMultimap<String, String> poolsByNode = ArrayListMultimap.create();

    private final Map<String, Pool> parsed = new HashMap<>();

    void put(ResourceSlice slice) {
        remove(slice);
        byUid.put(slice.uid(), slice);
        byPool.put(slice.poolId(), slice);
        poolsByNode.put(text(slice.spec(), "nodeName"), slice.poolId());
        parsed.remove(slice.poolId());
    }

    void remove(ResourceSlice slice) {
        ResourceSlice known = byUid.remove(slice.uid());
        if (known != null) {
            byPool.remove(known.poolId(), known);
            poolsByNode.remove(text(known.spec(), "nodeName"), known.poolId());
            parsed.remove(known.poolId());
        }
    }

    Offer offer(NodeInfo node, SearchBudget budget) {
        var pools = new TreeSet<>(ORDER);
        for (String name : List.of(node.name(), "")) {
            budget.charge(poolsByNode.get(name).size());
            for (String id : poolsByNode.get(name)) {
                pools.add(parsed.computeIfAbsent(id, _ -> new Pool(byPool.get(id))));
            }
        }
        var devices = new ArrayList<Device>();
        Optional<String> problem = Optional.empty();
        for (Pool pool : pools) {
            budget.charge(pool.devices.size());
            for (var group : pool.devices.entrySet()) {
                if (!group.getKey().includes(node)) {
                    continue;
                }
                if (pool.problem.isEmpty()) {
                    devices.addAll(group.getValue());
                } else {
                    problem = pool.problem;
                }
            }
        }
        return new Offer(devices, problem);
    }
}
