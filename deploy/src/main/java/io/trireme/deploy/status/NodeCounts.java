package io.trireme.deploy.status;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * The number of Nodes.
 *
 * @param real those that are not hollow
 */
record NodeCounts(int total, int ready, int real, int realReady) {
    static NodeCounts of(List<? extends JsonNode> nodes) {
        var real =
                nodes.stream()
                        .filter(node -> !node.at("/metadata/labels").has("trireme.io/hollow"))
                        .toList();
        return new NodeCounts(nodes.size(), countReady(nodes), real.size(), countReady(real));
    }

    private static int countReady(List<? extends JsonNode> nodes) {
        return (int)
                nodes.stream()
                        .flatMap(node -> node.at("/status/conditions").valueStream())
                        .filter(
                                condition ->
                                        condition.path("type").asString("").equals("Ready")
                                                && condition
                                                        .path("status")
                                                        .asString("")
                                                        .equals("True"))
                        .count();
    }
}
