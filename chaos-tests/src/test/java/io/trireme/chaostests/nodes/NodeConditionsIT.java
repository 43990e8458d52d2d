package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.readiness.Readiness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A node that loses a CNI plugin and its DNS while a pod runs, and gets them back. */
@Tag("chaos")
@Tag("root")
final class NodeConditionsIT {
    private static final String NODE = "node-1";
    private static final String PLUGIN =
            "$(grep -o '/[^\"]*cni[^\"]*' /run/trireme/cluster/node-1/containerd.toml | head -1)/bridge";
    private static final String FIREWALL =
            "table ip firewall { chain input { type filter hook input priority 0; udp dport 53 drop; }; }";

    @Test
    void brokenNodeIsTaintedKeepsItsPodsAndRecoversByItself() throws Exception {
        try (var nodes = RealNodes.up(1, 1);
                var namespace = TestNamespace.create(nodes)) {
            namespace.run("running", NODE, "sleep 1000");
            namespace.awaitReady("running");

            nodes.on(NODE).output("sh", "-c", "mount --bind /dev/null " + PLUGIN);
            nodes.on(NODE).output("nft", FIREWALL);
            namespace.run("waiting", NODE, "sleep 1000");

            await().until(
                            () -> taints(nodes),
                            List.of(
                                            "node.kubernetes.io/network-unavailable:NoSchedule",
                                            "trireme.io/sandbox-unavailable:NoSchedule")
                                    ::equals);
            String conditions = node(nodes).getStatus().getConditions().toString();
            assertTrue(conditions.contains("failed to find plugin \"bridge\""), conditions);
            assertTrue(conditions.contains("cannot answer DNS"), conditions);
            assertTrue(Readiness.isPodReady(namespace.pod("running")));

            nodes.on(NODE).output("sh", "-c", "umount " + PLUGIN);
            nodes.on(NODE).output("nft", "flush", "ruleset");

            await().until(() -> taints(nodes), List::isEmpty);
            namespace.awaitReady("waiting");
        }
    }

    private static Node node(RealNodes nodes) {
        return nodes.client().nodes().withName(NODE).require();
    }

    private static List<String> taints(RealNodes nodes) {
        return node(nodes).getSpec().getTaints().stream()
                .map(taint -> taint.getKey() + ":" + taint.getEffect())
                .sorted()
                .toList();
    }
}
