package io.trireme.operations;

import com.google.common.collect.Maps;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import tools.jackson.databind.json.JsonMapper;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An annotation that the Raft leader keeps on at most one Node. For one thread. */
final class NodeAnnotation {
    private final Nodes nodes;
    private final Predicate<String> isOwnValue;
    private final TreeSet<String> annotated = new TreeSet<>();
    private boolean swept;

    /** The annotation on the cluster's Nodes. */
    interface Nodes {
        /** Its values, by Node. */
        Map<String, String> annotated();

        /** Sets or removes it. A Node that is gone is ignored. */
        void annotate(String node, Optional<String> value) throws InterruptedException;
    }

    NodeAnnotation(Nodes nodes, Predicate<String> isOwnValue) {
        this.isOwnValue = isOwnValue;
        this.nodes = nodes;
    }

    void set(String node, String value) throws InterruptedException {
        annotated.add(node);
        nodes.annotate(node, Optional.of(value));
    }

    /** A leader's first call also removes what its predecessors have left. */
    void removeExcept(Optional<String> kept) throws InterruptedException {
        if (!swept) {
            annotated.addAll(Maps.filterValues(nodes.annotated(), isOwnValue::test).keySet());
            swept = true;
        }
        for (String node : List.copyOf(annotated)) {
            if (!kept.equals(Optional.of(node))) {
                nodes.annotate(node, Optional.empty());
                annotated.remove(node);
            }
        }
    }

    /** Has the next removal search all Nodes. Call it while another server leads. */
    void sweepAgain() {
        swept = false;
    }

    record ApiNodes(String key, ObjectReader objects, Supplier<ApiClient> admin) implements Nodes {
        @Override
        public Map<String, String> annotated() {
            return objects.stream(ObservedCluster.NODES, "")
                    .filter(node -> node.at("/metadata/annotations").has(key))
                    .collect(
                            Collectors.toMap(
                                    node -> node.at("/metadata/name").asString(""),
                                    node ->
                                            node.at("/metadata/annotations")
                                                    .path(key)
                                                    .asString("")));
        }

        @Override
        public void annotate(String node, Optional<String> value) throws InterruptedException {
            var annotations = Collections.singletonMap(key, value.orElse(null));
            try {
                var _ =
                        admin.get()
                                .resource(Node.class)
                                .patch(
                                        ObjectKey.clusterScoped(node),
                                        PatchType.MERGE,
                                        JsonMapper.shared()
                                                .valueToTree(
                                                        Map.of(
                                                                "metadata",
                                                                Map.of(
                                                                        "annotations",
                                                                        annotations))));
            } catch (ApiClientException e) {
                if (!e.isNotFound()) {
                    throw e;
                }
            }
        }
    }
}
