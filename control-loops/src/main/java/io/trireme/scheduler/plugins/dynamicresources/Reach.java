package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.objects;
import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.client.json.ObjectCodec;
import io.trireme.scheduler.framework.NodeInfo;

import tools.jackson.databind.JsonNode;

import java.util.List;

/** The nodes that can use a slice, a device or an allocation. Without a restriction, all can. */
record Reach(String nodeName, List<NodeSelectorTerm> terms) {
    static Reach of(JsonNode holder) {
        return new Reach(
                text(holder, "nodeName"),
                objects(holder, "nodeSelector", "nodeSelectorTerms").stream()
                        .map(term -> ObjectCodec.fromTree(term, NodeSelectorTerm.class))
                        .toList());
    }

    boolean includes(NodeInfo node) {
        if (!nodeName.isEmpty()) {
            return nodeName.equals(node.name());
        }
        return terms.isEmpty()
                || terms.stream().anyMatch(term -> NodeSelectors.matches(term, node.node()));
    }
}
