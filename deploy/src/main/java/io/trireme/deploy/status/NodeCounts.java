package io.trireme.deploy.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The number of Nodes, and the ready ones that cannot run new pods.
 *
 * @param real those that are not hollow
 * @param realReady the real ones that are ready and report no such problem
 * @param warnings name the first of these nodes, with the cause
 */
record NodeCounts(int total, int ready, int real, int realReady, List<String> warnings) {
    private static final int NAMED_MAX = 5;
    private static final int MESSAGE_CHARS_MAX = 300;

    NodeCounts(int total, int ready, int real, int realReady) {
        this(total, ready, real, realReady, List.of());
    }

    static NodeCounts of(List<? extends JsonNode> nodes) {
        var ready = nodes.stream().filter(node -> findTrue(node, "Ready").isPresent()).toList();
        var impaired = ready.stream().filter(node -> !problems(node).isEmpty()).toList();
        var warnings = new ArrayList<String>();
        impaired.stream().limit(NAMED_MAX).forEach(node -> warnings.addAll(problems(node)));
        if (impaired.size() > NAMED_MAX) {
            warnings.add(
                    "NetworkUnavailable or SandboxUnavailable is true on %d more of the nodes"
                            .formatted(impaired.size() - NAMED_MAX));
        }
        return new NodeCounts(
                nodes.size(),
                ready.size(),
                countReal(nodes),
                countReal(ready) - countReal(impaired),
                warnings);
    }

    private static int countReal(List<? extends JsonNode> nodes) {
        return (int)
                nodes.stream()
                        .filter(node -> !node.at("/metadata/labels").has("trireme.io/hollow"))
                        .count();
    }

    private static List<String> problems(JsonNode node) {
        var problems = new ArrayList<String>();
        describe(node, "NetworkUnavailable", "has a fault in its pod network, Services or DNS")
                .ifPresent(problems::add);
        describe(node, "SandboxUnavailable", "cannot start pods").ifPresent(problems::add);
        return problems;
    }

    /** The message is the node's own text, so it is kept to one short line. */
    private static Optional<String> describe(JsonNode node, String type, String effect) {
        return findTrue(node, type)
                .map(condition -> condition.path("message").asString(""))
                .map(message -> message.replaceAll("[\\p{Cc}\\s]+", " ").strip())
                .map(message -> message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)))
                .map(
                        message ->
                                "node %s %s (%s)%s"
                                        .formatted(
                                                node.at("/metadata/name").asString(""),
                                                effect,
                                                type,
                                                message.isEmpty() ? "" : ": " + message));
    }

    private static Optional<JsonNode> findTrue(JsonNode node, String type) {
        return node.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asString("").equals(type))
                .filter(condition -> condition.path("status").asString("").equals("True"))
                .findFirst();
    }
}
