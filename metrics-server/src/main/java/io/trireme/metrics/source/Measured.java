package io.trireme.metrics.source;

import io.trireme.metrics.usage.Usage;

import java.util.Map;
import java.util.SortedMap;

/**
 * A node or pod with its usage.
 *
 * @param namespace empty for a node
 * @param containers by name; empty for a node
 */
public record Measured(
        String namespace,
        String name,
        Map<String, String> labels,
        Usage total,
        SortedMap<String, Usage> containers) {}
