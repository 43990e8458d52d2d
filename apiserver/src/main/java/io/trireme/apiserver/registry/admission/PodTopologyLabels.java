package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * Copies the region and zone labels of a node to each pod that is bound to it, so that the pod can
 * read them without permission to read nodes (KEP-4742). The node's values win.
 */
public final class PodTopologyLabels implements Admission {
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final List<String> LABELS =
            List.of("topology.kubernetes.io/region", "topology.kubernetes.io/zone");

    private final ObjectReader cached;
    private final LiveReader live;

    public PodTopologyLabels(ObjectReader cached, LiveReader live) {
        this.cached = cached;
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        String node = nodeName(request);
        if (!node.isEmpty()) {
            cached.find(NODES, "", node)
                    .or(() -> live.read(NODES, "", node))
                    .ifPresent(found -> copyLabels(found, request.object().orElseThrow()));
        }
    }

    /** The node of a new pod or of a Binding, whose labels go to its pod; else empty. */
    private static String nodeName(AdmissionRequest request) {
        if (request.creates("", "pods")) {
            return Fields.text(request.object().orElseThrow(), "spec", "nodeName");
        }
        if (request.about("", "pods") && request.kind().equals("Binding")) {
            var target = request.object().orElseThrow().path("target");
            return Fields.text(target, "kind").equals("Node") ? Fields.text(target, "name") : "";
        }
        return "";
    }

    private static void copyLabels(ObjectNode node, ObjectNode pod) {
        for (String label : LABELS) {
            String value = Fields.text(node, "metadata", "labels", label);
            if (Fields.has(node, "metadata", "labels", label)) {
                Fields.child(Fields.child(pod, "metadata"), "labels").put(label, value);
            }
        }
    }
}
