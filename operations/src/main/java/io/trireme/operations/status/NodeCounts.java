package io.trireme.operations.status;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.Timestamps;
import io.trireme.config.report.Problem;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The number of Nodes, and those that cannot run new pods.
 *
 * @param real those that are not hollow
 * @param realReady the real ones that are ready and report no such problem
 * @param problems name the first of these nodes, with the cause
 */
record NodeCounts(int total, int ready, int real, int realReady, List<Problem> problems) {
    static final String RESTART_AGENT = "sudo systemctl restart trireme-agent";

    private static final int NAMED_MAX = 5;
    private static final int MESSAGE_CHARS_MAX = 300;

    /** A second machine repeats its note every minute. */
    private static final Duration DUPLICATE_AGE_MAX = Duration.ofMinutes(2);

    NodeCounts(int total, int ready, int real, int realReady) {
        this(total, ready, real, realReady, List.of());
    }

    /** The part of a Node that is counted or named. Its tree is not kept. */
    private record Summary(
            boolean real,
            Optional<Problem> notReady,
            List<Problem> faults,
            Optional<Problem> duplicate,
            Optional<Problem> maintenance,
            Optional<Problem> fenced) {
        static Summary of(JsonNode node) {
            boolean ready = findTrue(node, "Ready").isPresent();
            return new Summary(
                    !node.at("/metadata/labels").has("trireme.io/hollow"),
                    ready ? Optional.empty() : Optional.of(NodeCounts.notReady(node)),
                    ready ? NodeCounts.faults(node) : List.of(),
                    ready ? findDuplicate(node) : Optional.empty(),
                    findMaintenance(node),
                    isFenced(node) ? Optional.of(NodeCounts.fenced(node)) : Optional.empty());
        }
    }

    static NodeCounts of(Stream<? extends JsonNode> trees) {
        List<Summary> nodes = trees.map(Summary::of).toList();
        var ready = nodes.stream().filter(node -> node.notReady().isEmpty()).toList();
        var impaired = ready.stream().filter(node -> !node.faults().isEmpty()).toList();
        var problems = new ArrayList<>(named(nodes, Summary::notReady));
        if (nodes.size() - ready.size() > NAMED_MAX) {
            problems.add(notReadyCount(nodes.size(), ready.size()));
        }
        impaired.stream().limit(NAMED_MAX).forEach(node -> problems.addAll(node.faults()));
        if (impaired.size() > NAMED_MAX) {
            problems.add(
                    Problem.error(
                            "node-impaired",
                            "NetworkUnavailable or SandboxUnavailable is true on %d more of the nodes"
                                    .formatted(impaired.size() - NAMED_MAX),
                            "trireme check"));
        }
        problems.addAll(named(nodes, Summary::duplicate));
        problems.addAll(named(nodes, Summary::maintenance));
        problems.addAll(named(nodes, Summary::fenced));
        return new NodeCounts(
                nodes.size(),
                ready.size(),
                countReal(nodes),
                countReal(ready) - countReal(impaired),
                problems);
    }

    private static List<Problem> named(
            List<Summary> nodes, Function<Summary, Optional<Problem>> problem) {
        return nodes.stream().map(problem).flatMap(Optional::stream).limit(NAMED_MAX).toList();
    }

    static Problem notReadyCount(int total, int ready) {
        return Problem.error(
                "node-not-ready",
                "nodes that are not Ready: %d of %d".formatted(total - ready, total),
                "trireme check");
    }

    /** Only a running agent reports False, and a restart would not remove its cause. */
    private static Problem notReady(JsonNode node) {
        String subject = "node " + name(node) + " is not Ready";
        return Conditions.find(node, "Ready", "False")
                .map(ready -> Problem.error("node-not-ready", subject + cause(ready), check(node)))
                .orElseGet(() ->
                        Problem.error(
                                        "node-not-ready",
                                        subject
                                                + ": its agent does not report; check that its machine is on and connected",
                                        RESTART_AGENT)
                                .on(name(node)));
    }

    /**
     * Both times are from the node's clock, so the warning ends with a later status of the node.
     */
    private static Optional<Problem> findDuplicate(JsonNode node) {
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
                        .flatMap(ready ->
                                Timestamps.parse(ready.path("lastHeartbeatTime").asString("")))
                        .orElse(Instant.EPOCH);
        return Timestamps.parse(note[0])
                .filter(seen -> seen.plus(DUPLICATE_AGE_MAX).isAfter(status))
                .map(_ ->
                        "two machines run as node %s, and the one at %s stays idle; let the copy leave, and join it with another --name"
                                .formatted(name(node), note[1]))
                .map(text ->
                        Problem.warning("node-duplicate", text, "sudo trireme leave --force")
                                .on("the copy"));
    }

    /** Nothing removes a mark that an administrator or the node itself has set. */
    private static Optional<Problem> findMaintenance(JsonNode node) {
        String key = NodeAgentNames.MAINTENANCE_ANNOTATION;
        JsonNode mark = node.at("/metadata/annotations").path(key);
        if (!mark.isString() || mark.asString().equals(NodeAgentNames.MAINTENANCE_BY_OPERATION)) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.warning(
                        "node-maintenance",
                        "node %s is marked for maintenance, which delays fast failover"
                                .formatted(name(node)),
                        "kubectl annotate node %s %s-".formatted(name(node), key)));
    }

    private static boolean isFenced(JsonNode node) {
        return node.at("/spec/taints")
                .valueStream()
                .anyMatch(taint ->
                        taint.path("key").asString("").equals(FencedPods.OUT_OF_SERVICE)
                                && taint.path("value")
                                        .asString("")
                                        .equals(FencedPods.OUT_OF_SERVICE_VALUE));
    }

    private static Problem fenced(JsonNode node) {
        return Problem.warning(
                        "node-fenced",
                        "node %s is fenced, and gets no pods until it is back without the volumes that moved"
                                .formatted(name(node)),
                        "sudo journalctl -u trireme-agent")
                .on(name(node));
    }

    private static int countReal(List<Summary> nodes) {
        return (int) nodes.stream().filter(Summary::real).count();
    }

    private static List<Problem> faults(JsonNode node) {
        var problems = new ArrayList<Problem>();
        describe(node, "NetworkUnavailable", "has a fault in its pod network, Services or DNS")
                .ifPresent(problems::add);
        describe(node, "SandboxUnavailable", "cannot start pods").ifPresent(problems::add);
        return problems;
    }

    private static Optional<Problem> describe(JsonNode node, String type, String effect) {
        return findTrue(node, type)
                .map(one -> "node %s %s (%s)%s".formatted(name(node), effect, type, cause(one)))
                .map(text -> Problem.error("node-impaired", text, check(node)));
    }

    /** The message is the node's own text, so it is kept to one short line. */
    private static String cause(JsonNode condition) {
        String text =
                condition.path("message").asString("").replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return text.isEmpty()
                ? ""
                : ": " + text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
    }

    private static String check(JsonNode node) {
        return "trireme check --node " + name(node);
    }

    private static String name(JsonNode node) {
        return node.at("/metadata/name").asString("");
    }

    private static Optional<JsonNode> findTrue(JsonNode node, String type) {
        return Conditions.find(node, type, "True");
    }
}
