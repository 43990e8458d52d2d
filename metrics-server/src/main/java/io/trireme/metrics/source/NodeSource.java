package io.trireme.metrics.source;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.api.quantity.Quantity;
import io.trireme.metrics.usage.HollowUsage;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The source of a node's usage. */
public sealed interface NodeSource {
    /**
     * A kubelet to scrape.
     *
     * @param node only the name, addresses and port
     * @param cores the node's capacity
     */
    record Kubelet(String name, ObjectNode node, double cores) implements NodeSource {}

    /** A hollow node, which has no port. */
    record Hollow(HollowUsage own) implements NodeSource {}

    /** A node whose kubelet has not registered, or has stopped its heartbeat. */
    record None() implements NodeSource {}

    static NodeSource of(ObjectNode node) {
        JsonNode status = node.path("status");
        if (!hasHeartbeat(status)) {
            return new None();
        }
        if (status.at("/nodeInfo/containerRuntimeVersion").asString("").startsWith("hollow://")) {
            return new Hollow(HollowUsage.ofNode(node));
        }
        if (status.at("/daemonEndpoints/kubeletEndpoint/Port").asInt(0) <= 0) {
            return new None();
        }
        String name = node.at("/metadata/name").asString("");
        var small = node.objectNode();
        small.putObject("metadata")
                .put("name", name)
                .putObject("annotations")
                .put(NodeAgentNames.PROVIDED_IP_ANNOTATION, NodeAddresses.of(node).annotation());
        var smallStatus = small.putObject("status");
        smallStatus.set("daemonEndpoints", status.get("daemonEndpoints"));
        smallStatus.set("addresses", status.get("addresses"));
        return new Kubelet(name, small, cores(status));
    }

    private static boolean hasHeartbeat(JsonNode status) {
        return status.path("conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asString("").equals("Ready"))
                .anyMatch(ready -> !ready.path("status").asString("").equals("Unknown"));
    }

    /** A node that reports no capacity counts as the largest machine that Linux supports. */
    private static double cores(JsonNode status) {
        double cores =
                Quantity.parse(status.at("/capacity/cpu").asString("0")).amount().doubleValue();
        return cores > 0 ? cores : 8192;
    }
}
