package io.trireme.controllers.device;

import static io.trireme.api.kinds.Fields.number;
import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

import tools.jackson.databind.JsonNode;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** A part of a driver's pool of devices. */
@Group(DeviceObject.GROUP)
@Version("v1")
public final class ResourceSlice extends DeviceObject {
    /** {@code DRIVER/POOL} of a device in a claim's status. */
    public static String poolId(JsonNode result) {
        return text(result, "driver") + "/" + text(result, "pool");
    }

    /** {@code DRIVER/POOL}. */
    public String poolId() {
        return text(spec, "driver") + "/" + text(spec, "pool", "name");
    }

    /** The slices of a pool's highest generation, by name. The others are outdated. */
    public static List<ResourceSlice> current(Collection<ResourceSlice> pool) {
        long newest = pool.stream().mapToLong(ResourceSlice::poolGeneration).max().orElse(0);
        return pool.stream()
                .filter(slice -> slice.poolGeneration() == newest)
                .sorted(Comparator.comparing(ResourceSlice::name))
                .toList();
    }

    private long poolGeneration() {
        return number(spec, "pool", "generation");
    }
}
