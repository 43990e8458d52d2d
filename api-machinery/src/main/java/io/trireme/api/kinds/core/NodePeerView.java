package io.trireme.api.kinds.core;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.SelectedFields;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.names.PodNetworkMode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * The fields of a Node that other nodes need for routes, WireGuard, DNS and their probes.
 *
 * <p>Released agents depend on each field. An agent that cannot do without another one must ask for
 * a view of another name, since a server sends whole Nodes for a name that it does not know.
 */
public final class NodePeerView {
    /** The query parameter by which a watch of Nodes asks for a view. */
    public static final String PARAMETER = "triremeView";

    public static final String NAME = "peer";

    private static final SelectedFields FIELDS =
            SelectedFields.of(
                    List.of(
                            List.of("kind"),
                            List.of("apiVersion"),
                            List.of("metadata", "name"),
                            List.of("metadata", "uid"),
                            List.of("metadata", "creationTimestamp"),
                            List.of("metadata", "labels", "trireme.io/hollow"),
                            List.of("metadata", "labels", PodNetworkMode.TUNNEL_LABEL),
                            List.of("metadata", "annotations", PodNetworkMode.ANNOTATION),
                            List.of(
                                    "metadata",
                                    "annotations",
                                    PodNetworkMode.CLUSTER_CIDR_ANNOTATION),
                            List.of("metadata", "annotations", PodNetworkMode.KEY_ANNOTATION),
                            List.of(
                                    "metadata",
                                    "annotations",
                                    NodeAgentNames.PROVIDED_IP_ANNOTATION),
                            List.of("spec", "podCIDR"),
                            List.of("spec", "podCIDRs"),
                            List.of("status", "addresses"),
                            List.of("status", "conditions", "type"),
                            List.of("status", "conditions", "status")));

    private NodePeerView() {}

    /** Reduces the JSON of a Node. The fields keep their order. */
    public static byte[] of(byte[] node) {
        JsonNode view = FIELDS.read(node);
        if (view.at("/status/conditions") instanceof ArrayNode conditions) {
            conditions.removeIf(one -> !one.path("type").asString("").equals("Ready"));
        }
        // A Node's first label or annotation must not count as a change.
        if (view.path("metadata") instanceof ObjectNode metadata) {
            metadata.removeIf(value -> value.isObject() && value.isEmpty());
        }
        return Json.write(view);
    }
}
