package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.flag;
import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.quantity.Quantity;
import io.trireme.controllers.device.DeviceTaints;
import io.trireme.controllers.device.ResourceSlice;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A device of a pool, compared by identity. */
final class Device {
    final Pool pool;

    /** {@code DRIVER/POOL/DEVICE}. */
    final String id;

    final JsonNode json;
    final Reach reach;
    final List<Taint> taints;

    /** Whether several requests may each consume a part of its capacity (KEP-5075). */
    final boolean shareable;

    /** The amounts that it takes from its pool's counters while it is allocated (KEP-4815). */
    final Map<String, Quantity> counters = new HashMap<>();

    Device(Pool pool, JsonNode json, Reach reach) {
        this.pool = pool;
        this.json = json;
        this.reach = reach;
        id = pool.id + "/" + text(json, "name");
        taints = DeviceTaints.of(json);
        shareable = flag(json, "allowMultipleAllocations");
        json.path("consumesCounters")
                .forEach(set -> counters.putAll(Pool.counters(text(set, "counterSet"), set)));
    }

    /** The id of a device in a claim's status. */
    static String idOf(JsonNode result) {
        return ResourceSlice.poolId(result) + "/" + text(result, "device");
    }

    /** The attribute {@code DOMAIN/NAME}, or a missing node. A driver may omit its own domain. */
    JsonNode attribute(String name) {
        JsonNode all = json.path("attributes");
        boolean shortened = !all.has(name) && name.startsWith(pool.driver + "/");
        return all.path(shortened ? name.substring(pool.driver.length() + 1) : name);
    }
}
