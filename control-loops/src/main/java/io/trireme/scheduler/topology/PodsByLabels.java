package io.trireme.scheduler.topology;

import io.trireme.client.ObjectKey;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Pods grouped by namespace and label set, so that a selector is matched once per group. */
public final class PodsByLabels {
    private final Map<String, Map<Map<String, String>, Map<ObjectKey, PodInfo>>> namespaces =
            new HashMap<>();

    public void add(PodInfo pod) {
        namespaces
                .computeIfAbsent(pod.namespace(), _ -> new HashMap<>())
                .computeIfAbsent(pod.labels(), _ -> HashMap.newHashMap(1))
                .put(pod.key(), pod);
    }

    public void remove(PodInfo pod) {
        var groups = namespaces.get(pod.namespace());
        var group = groups.get(pod.labels());
        group.remove(pod.key());
        if (group.isEmpty()) {
            groups.remove(pod.labels());
        }
        if (groups.isEmpty()) {
            namespaces.remove(pod.namespace());
        }
    }

    /** The selected pods, in no particular order. */
    public Collection<PodInfo> select(Predicate<String> namespace, Selector selector) {
        var selected = new ArrayList<PodInfo>();
        namespaces.forEach((name, groups) -> {
            if (namespace.test(name)) {
                groups.forEach((labels, pods) -> {
                    if (selector.matches(labels)) {
                        selected.addAll(pods.values());
                    }
                });
            }
        });
        return selected;
    }
}
