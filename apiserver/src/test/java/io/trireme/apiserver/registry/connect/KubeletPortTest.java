package io.trireme.apiserver.registry.connect;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.upstream.Destination;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;

final class KubeletPortTest {
    private static Destination destination(int port) {
        var node = JsonNodeFactory.instance.objectNode();
        node.putObject("metadata").put("name", "n");
        var status = node.putObject("status");
        status.putArray("addresses")
                .addObject()
                .put("type", "InternalIP")
                .put("address", "192.0.2.7");
        status.putObject("daemonEndpoints").putObject("kubeletEndpoint").put("Port", port);
        return Kubelets.destination(KubeletConfig.defaults(), node);
    }

    @Test
    void nodeCannotOpenAnotherPortOutsideTheAllowedNetworks() {
        assertTrue(destination(10250).kubelet());
        assertFalse(destination(22).kubelet());
    }
}
