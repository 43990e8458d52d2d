package io.trireme.operations.rotation;

import io.trireme.api.GroupResource;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.pod.Timestamps;
import io.trireme.apiserver.ObjectReader;
import io.trireme.operations.status.Conditions;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The nodes and pods, by whether they have followed a rotation. It reads the watch cache. */
record Followers(ObjectReader objects) {
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final GroupResource PODS = new GroupResource("", "pods");

    /** Ends the version of an agent's kubelet, but not that of a hollow node or a stock kubelet. */
    private static final String AGENT_VERSION = "+trireme";

    /** A node renews its Lease more often, and servers store a use sooner. */
    private static final Duration RECENT = Duration.ofMinutes(1);

    /**
     * @param trust its annotation; empty from an agent that cannot follow, or has not noticed yet
     */
    record NodeState(String name, boolean ready, boolean agent, String trust) {}

    private List<NodeState> nodes() {
        return objects.stream(NODES, "")
                .map(node ->
                        new NodeState(
                                node.at("/metadata/name").asString(""),
                                Conditions.isReady(node),
                                node.at("/status/nodeInfo/kubeletVersion")
                                        .asString("")
                                        .endsWith(AGENT_VERSION),
                                node.at("/metadata/annotations")
                                        .path(ClusterTrust.ANNOTATION)
                                        .asString("")))
                .toList();
    }

    /** The agents of Ready nodes that have not applied the servers' trust. */
    List<NodeState> behind(String digest) {
        return nodes().stream()
                .filter(node -> node.ready() && node.agent() && !node.trust().equals(digest))
                .toList();
    }

    /** An agent reports its state. Of another running kubelet, only its requests tell. */
    List<RotationReport.OldNode> old(String digest, List<RotationReport.Use> uses, Instant now) {
        Set<String> recent =
                uses.stream()
                        .filter(use -> use.last().plus(RECENT).isAfter(now))
                        .map(RotationReport.Use::user)
                        .collect(Collectors.toSet());
        return nodes().stream()
                .filter(node -> !node.trust().equals(digest))
                .filter(node ->
                        node.agent()
                                || !node.ready()
                                || recent.contains("system:node:" + node.name()))
                .map(node -> new RotationReport.OldNode(node.name(), node.ready()))
                .toList();
    }

    List<String> podsStartedBefore(Instant time) {
        return objects.stream(PODS, "")
                .filter(pod -> runsSince(pod, time))
                .map(pod ->
                        pod.at("/metadata/namespace").asString("")
                                + "/"
                                + pod.at("/metadata/name").asString(""))
                .toList();
    }

    private static boolean runsSince(JsonNode pod, Instant time) {
        return Stream.of("/status/initContainerStatuses", "/status/containerStatuses")
                .flatMap(path -> pod.at(path).valueStream())
                .flatMap(container ->
                        Timestamps.parse(container.at("/state/running/startedAt").asString(""))
                                .stream())
                .anyMatch(time::isAfter);
    }
}
