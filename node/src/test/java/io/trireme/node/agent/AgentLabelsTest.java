package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

final class AgentLabelsTest {
    @Test
    void labelsThatNodeRestrictionRejectsAreLeftOut() {
        var labels =
                Map.of(
                        "disk",
                        "ssd",
                        "topology.kubernetes.io/zone",
                        "a",
                        "notkubernetes.io/a",
                        "",
                        "node-role.kubernetes.io/worker",
                        "",
                        "k8s.io/a",
                        "");

        assertEquals(
                Set.of("disk", "topology.kubernetes.io/zone", "notkubernetes.io/a"),
                Agent.permitted(labels).keySet());
    }
}
