package io.trireme.operations.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class JoinApiTest {
    @Test
    void checkResponseOfAnotherReleaseIsRead() {
        String json =
                "{\"timeMillis\":1,\"allowedDestination\":true,\"nodeExists\":false,\"build\":\"b\",\"unknown\":1}";
        assertEquals(
                new JoinApi.Checked(1, true, false, "b", Map.of()),
                JoinApi.JSON.readValue(json, JoinApi.Checked.class));
    }

    @Test
    void serverKeepsTheNameOfAControlPlaneNodeButNoAddressThatItReported() {
        String node =
                """
                {"metadata":{"name":"cp2","labels":{"node-role.kubernetes.io/%s":""}},
                 "status":{"addresses":[{"type":"ExternalIP","address":"203.0.113.2"},{"type":"Hostname","address":"other"}]}}\
                """;
        assertEquals(
                List.of("cp2"),
                JoinRoutes.takenOverNames(JoinApi.JSON.readTree(node.formatted("control-plane")))
                        .toList());
        assertEquals(
                0,
                JoinRoutes.takenOverNames(JoinApi.JSON.readTree(node.formatted("worker"))).count());
    }
}
