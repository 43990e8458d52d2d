package io.trireme.scheduler.plugins.dynamicresources;

import io.trireme.scheduler.framework.NodeInfo;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The plugin's cycle state: one attempt for each set of extended resources that nodes lack. */
final class Attempts {
    private final Map<String, String> extended;
    private final Function<Map<String, String>, Attempt> factory;
    private final Map<Map<String, String>, Attempt> byLacking = new LinkedHashMap<>();
    private final Map<Map<String, String>, ClaimException> failures = new HashMap<>();

    /** The attempt with only the claims that the pod names. */
    final Attempt plain;

    /**
     * @param extended see {@link ExtendedResources#requestedBy}
     */
    Attempts(Map<String, String> extended, Function<Map<String, String>, Attempt> factory) {
        this.extended = extended;
        this.factory = factory;
        plain = byLacking.computeIfAbsent(Map.of(), factory);
    }

    /**
     * @throws ClaimException if no claim can stand for the resources that the node lacks
     */
    Attempt on(NodeInfo node) {
        if (extended.isEmpty()) {
            return plain;
        }
        var lacking = new TreeMap<>(extended);
        lacking.keySet().removeIf(name -> node.allocatable().amount(name) > 0);
        if (failures.containsKey(lacking)) {
            throw failures.get(lacking);
        }
        try {
            return byLacking.computeIfAbsent(lacking, factory);
        } catch (ClaimException e) {
            failures.put(lacking, e);
            throw e;
        }
    }

    Collection<Attempt> all() {
        return byLacking.values();
    }
}
