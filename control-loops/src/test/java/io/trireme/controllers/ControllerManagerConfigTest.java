package io.trireme.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.controllers.spread.SpreadConfig;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

class ControllerManagerConfigTest {
    private final ControllerManagerConfig plain = ControllerManagerConfig.of("a", "PEM");

    @Test
    void eachChangeLeavesTheOthersAsTheyAre() {
        var usual = PodGcConfig.DEFAULT;
        var podGc = new PodGcConfig(usual.period(), usual.quarantine(), 7);
        var nodes = NodeLifecycleConfig.DEFAULT.withGracePeriod(Duration.ofSeconds(7));
        var disabled = new TreeSet<>(List.of("ttl-controller"));

        var changed =
                plain.withPodGc(podGc)
                        .withNodeLifecycle(nodes)
                        .withDisabled(disabled)
                        .withKeys(ClusterKeys.NONE)
                        .withNetwork(NetworkConfig.NONE)
                        .withElection(plain.election());

        assertEquals(disabled, changed.selection().disabled());
        assertEquals(plain.selection().workers(), changed.selection().workers());
        assertEquals(
                new ControllerManagerConfig.Rules(
                        nodes, podGc, AutoscalerConfig.DEFAULT, SpreadConfig.OFF),
                changed.rules());
        assertEquals(plain.cluster(), changed.cluster());
        assertEquals(plain.election(), changed.election());
    }

    @Test
    void unknownControllerIsRefusedWithTheNamesThereAre() {
        var names = new TreeSet<>(List.of("no-controller"));

        var refusal = assertThrows(IllegalArgumentException.class, () -> plain.withDisabled(names));

        assertTrue(
                refusal.getMessage()
                        .startsWith(
                                "unknown controller no-controller; the controllers are"
                                        + " deployment-controller, "));
    }
}
