package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.List;

/** {@code trireme check} on healthy nodes. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class CheckIT {
    @Test
    void healthyNodesPassEveryCheck(RealNodes nodes) throws Exception {
        Result run =
                nodes.cluster().trireme("check", "--timeout=4m", "-o", "json").requireSuccess();

        JsonNode report = JsonMapper.shared().readTree(run.out());
        assertTrue(report.path("passed").asBoolean(), run::describe);
        assertEquals(nodes.client().nodes().list().getItems().size(), report.path("nodes").size());
        for (JsonNode node : report.path("nodes")) {
            JsonNode checks = node.path("checks");
            assertEquals(
                    "conditions start logs exec volume memory pod-to-pod service node-port dns api cross-node mtu pod-to-server server-to-pod",
                    String.join(" ", checks.propertyNames()));
            checks.forEach(result -> assertEquals("passed", result.asString(), run::describe));
        }
        awaitCleanup(nodes);
    }

    static void awaitCleanup(RealNodes nodes) {
        await().atMost(Duration.ofMinutes(2))
                .until(
                        () ->
                                nodes.client()
                                        .namespaces()
                                        .withLabel("trireme.io/check")
                                        .list()
                                        .getItems(),
                        List::isEmpty);
    }
}
