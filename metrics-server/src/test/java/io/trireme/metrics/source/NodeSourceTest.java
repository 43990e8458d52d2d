package io.trireme.metrics.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.pod.NodeAddresses;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class NodeSourceTest {
    @Test
    void reducedNodeKeepsWhatChoosesItsAddress() {
        var node =
                (ObjectNode)
                        new JsonMapper()
                                .readTree(
                                        """
                                        {"metadata": {"name": "n", "annotations": {"alpha.kubernetes.io/provided-node-ip": "192.0.2.1"}},
                                         "status": {"addresses": [{"type": "ExternalIP", "address": "192.0.2.1"}],
                                                    "conditions": [{"type": "Ready", "status": "True"}],
                                                    "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}}}}\
                                        """);

        var source = (NodeSource.Kubelet) NodeSource.of(node);

        assertEquals(NodeAddresses.of(node), NodeAddresses.of(source.node()));
    }
}
