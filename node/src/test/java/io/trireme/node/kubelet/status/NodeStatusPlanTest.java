package io.trireme.node.kubelet.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class NodeStatusPlanTest {
    private static final CloudConfig CLOUD =
            new CloudConfig(true, Optional.of("test://i-1"), List.of());
    private static final List<NodeAddress> OWN =
            List.of(
                    new NodeAddress("192.0.2.1", "InternalIP"),
                    new NodeAddress("2001:db8::1", "InternalIP"),
                    new NodeAddress("n1", "Hostname"));

    private static NodeStatusPlan plan(CloudConfig cloud) {
        var config =
                new KubeletConfig(
                        Path.of("kubelet"),
                        Path.of("logs"),
                        Optional.empty(),
                        "cluster.local",
                        Optional.empty(),
                        Map.of(),
                        List.of(),
                        10,
                        10250,
                        cloud);
        return new NodeStatusPlan(
                "n1",
                List.of("192.0.2.1", "2001:db8::1"),
                config,
                new Machine(Map.of(), new NodeSystemInfo()),
                Map.of());
    }

    private static List<NodeAddress> addresses(CloudConfig cloud, List<NodeAddress> before) {
        var stored = new NodeStatus();
        stored.setAddresses(before);
        var health = new RuntimeMonitor(null, new MetricRegistry()).health();
        return plan(cloud)
                .status(stored, health, NodeState.NORMAL, Optional.empty(), "2026-01-01T00:00:00Z")
                .getAddresses();
    }

    @Test
    void onlyACloudsAddressesAreKept() {
        var foreign = List.of(new NodeAddress("203.0.113.1", "ExternalIP"));
        assertEquals(OWN, addresses(CloudConfig.NONE, foreign));
        assertEquals(OWN, addresses(CLOUD, List.of()));
        assertEquals(foreign, addresses(CLOUD, foreign));
    }

    @Test
    void newNodeInACloudWaitsForItsInitialization() {
        Node node = plan(CLOUD).newNode();
        assertEquals(
                List.of(
                        new Taint(
                                "NoSchedule",
                                "node.cloudprovider.kubernetes.io/uninitialized",
                                null,
                                "true")),
                node.getSpec().getTaints());
        assertEquals("test://i-1", node.getSpec().getProviderID());
        assertEquals(
                Map.of("alpha.kubernetes.io/provided-node-ip", "192.0.2.1,2001:db8::1"),
                node.getMetadata().getAnnotations());
        assertEquals(Map.of(), plan(CLOUD).registrationPatch(node));
    }

    @Test
    void existingNodeGetsAProviderIdOnlyIfItHasNone() {
        Node node = plan(CloudConfig.NONE).newNode();
        assertEquals(
                Map.of("providerID", "test://i-1"),
                plan(CLOUD).registrationPatch(node).get("spec"));
        node.getSpec().setProviderID("test://other");
        assertEquals(Set.of("metadata"), plan(CLOUD).registrationPatch(node).keySet());
    }
}
