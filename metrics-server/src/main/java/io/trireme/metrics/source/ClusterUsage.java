package io.trireme.metrics.source;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectIndex;
import io.trireme.metrics.usage.HollowUsage;
import io.trireme.metrics.usage.PodName;
import io.trireme.metrics.usage.Usage;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The current usage of nodes and pods. Any thread may call it. */
public record ClusterUsage(
        ObjectIndex index, NodeCatalog catalog, Scraper scraper, InstantSource clock) {
    public static final GroupResource PODS = new GroupResource("", "pods");

    /** Those of the nodes that have a usage. */
    public Stream<Measured> ofNodes(List<ObjectIndex.Entry> nodes) {
        Map<String, Usage> hollow = hollowUsage(nodes);
        return nodes.stream()
                .flatMap(node ->
                        Optional.ofNullable(hollow.get(node.name()))
                                .or(() -> scraper.usage(node.name()).findNode())
                                .map(usage -> measured(node, usage, Collections.emptySortedMap()))
                                .stream());
    }

    /** Those of the pods that have a usage. Each is computed when the stream reaches it. */
    public Stream<Measured> ofPods(List<ObjectIndex.Entry> pods) {
        Instant now = clock.instant();
        return pods.stream().flatMap(pod -> findPod(pod, now).stream());
    }

    private Optional<Measured> findPod(ObjectIndex.Entry pod, Instant now) {
        if (!pod.field("status.phase").equals("Running")) {
            return Optional.empty();
        }
        SortedMap<String, Usage> containers =
                switch (catalog.source(pod.field("spec.nodeName"))) {
                    case NodeSource.Kubelet kubelet ->
                            scraper.usage(kubelet.name())
                                    .containers(new PodName(pod.namespace(), pod.name()));
                    case NodeSource.Hollow _ ->
                            pod.findTree()
                                    .map(tree -> HollowUsage.containers(tree, now))
                                    .orElse(Collections.emptySortedMap());
                    case NodeSource.None _ -> Collections.emptySortedMap();
                };
        return containers.values().stream()
                .reduce(Usage::plus)
                .map(total -> measured(pod, total, containers));
    }

    /** A hollow node uses what its annotations say, and what its pods use. */
    private Map<String, Usage> hollowUsage(List<ObjectIndex.Entry> nodes) {
        Instant now = clock.instant();
        var byName = new HashMap<String, Usage>();
        for (var node : nodes) {
            if (catalog.source(node) instanceof NodeSource.Hollow(var own)) {
                byName.put(node.name(), own.at(now));
            }
        }
        if (!byName.isEmpty()) {
            for (var pod : index.list(PODS, "")) {
                String node = pod.field("spec.nodeName");
                if (byName.containsKey(node)) {
                    findPod(pod, now)
                            .ifPresent(one -> byName.merge(node, one.total(), Usage::plus));
                }
            }
        }
        return byName;
    }

    private static Measured measured(
            ObjectIndex.Entry object, Usage total, SortedMap<String, Usage> containers) {
        return new Measured(object.namespace(), object.name(), object.labels(), total, containers);
    }
}
