package io.trireme.deploy.status;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.Timestamps;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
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

    /** A second machine repeats its note every minute. */
    private static final Duration DUPLICATE_AGE_MAX = Duration.ofMinutes(2);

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
        ready.stream()
                .flatMap(node -> findDuplicate(node).stream())
                .limit(NAMED_MAX)
                .forEach(warnings::add);
        return new NodeCounts(
                nodes.size(),
                ready.size(),
                countReal(nodes),
                countReal(ready) - countReal(impaired),
                warnings);
    }

    /**
     * Both times are from the node's clock, so the warning ends with a later status of the node.
     */
    private static Optional<String> findDuplicate(JsonNode node) {
        String[] note =
                node.at("/metadata/annotations")
                        .path(NodeAgentNames.DUPLICATE_ANNOTATION)
                        .asString("")
                        .split(" ", -1);
        if (note.length < 2 || IpAddress.find(note[1]).isEmpty()) {
            return Optional.empty();
        }
        Instant status =
                findTrue(node, "Ready")
                        .flatMap(
                                ready ->
                                        Timestamps.parse(
                                                ready.path("lastHeartbeatTime").asString("")))
                        .orElse(Instant.EPOCH);
        return Timestamps.parse(note[0])
                .filter(seen -> seen.plus(DUPLICATE_AGE_MAX).isAfter(status))
                .map(
                        _ ->
                                "two machines run as node %s, and the one at %s stays idle; on the copy, run `trireme leave --force` and join with another --name"
                                        .formatted(
                                                node.at("/metadata/name").asString(""), note[1]));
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
