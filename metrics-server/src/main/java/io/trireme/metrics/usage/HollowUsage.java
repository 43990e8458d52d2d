package io.trireme.metrics.usage;

import io.trireme.api.quantity.Quantity;
import io.trireme.api.quantity.QuantityFormatException;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The synthetic usage on a hollow node. Annotations set it; an invalid one is ignored. */
public record HollowUsage(long nanoCores, long memoryBytes) {
    private static final HollowUsage CONTAINER_DEFAULT = new HollowUsage(1_000_000, 1 << 20);
    private static final HollowUsage NODE_DEFAULT = new HollowUsage(0, 0);
    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final BigDecimal AMOUNT_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    /** The usage of a node apart from its pods. */
    public static HollowUsage ofNode(JsonNode node) {
        return of(node, NODE_DEFAULT);
    }

    /** The usage of a pod's running containers by name. */
    public static SortedMap<String, Usage> containers(JsonNode pod, Instant now) {
        Usage usage = of(pod, CONTAINER_DEFAULT).at(now);
        var containers = new TreeMap<String, Usage>();
        for (String statuses : List.of("initContainerStatuses", "containerStatuses")) {
            for (JsonNode container : pod.path("status").path(statuses)) {
                if (container.path("state").has("running")) {
                    containers.put(container.path("name").asString(""), usage);
                }
            }
        }
        return containers;
    }

    public Usage at(Instant now) {
        return new Usage(now, WINDOW, nanoCores, memoryBytes);
    }

    private static HollowUsage of(JsonNode object, HollowUsage defaults) {
        JsonNode annotations = object.path("metadata").path("annotations");
        return new HollowUsage(
                amount(annotations.path("hollow.trireme.io/cpu"), 9, defaults.nanoCores),
                amount(annotations.path("hollow.trireme.io/memory"), 0, defaults.memoryBytes));
    }

    private static long amount(JsonNode annotation, int powerOfTen, long fallback) {
        if (!annotation.isString()) {
            return fallback;
        }
        try {
            BigDecimal amount = Quantity.parse(annotation.asString().strip()).amount();
            return amount.signum() < 0
                    ? fallback
                    : amount.movePointRight(powerOfTen).min(AMOUNT_MAX).longValue();
        } catch (QuantityFormatException _) {
            // The hollow node logs it, once per change of the pod.
            return fallback;
        }
    }
}
