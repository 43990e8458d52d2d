package io.trireme.controllers.spread;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

final class StableNodesTest {
    private final StableNodes nodes = new StableNodes(Duration.ofSeconds(90));

    /** Observes node a at a second; it has had its state since {@code transition}. */
    private boolean isStable(int second, boolean ready, String transition) {
        Node node =
                new NodeBuilder()
                        .withNewMetadata()
                        .withName("a")
                        .endMetadata()
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(ready ? "True" : "Unknown")
                        .withLastTransitionTime(transition)
                        .endCondition()
                        .endStatus()
                        .build();
        return nodes.observe(List.of(node), Instant.ofEpochSecond(second)).contains("a");
    }

    @Test
    void nodeIsStable90SecondsAfterItWasSeenToReturn() {
        assertFalse(isStable(-10, false, "joining"));
        assertFalse(isStable(0, true, "long ago"));
        assertTrue(isStable(90, true, "long ago"));
        assertFalse(isStable(100, false, "lost"));
        assertFalse(isStable(500, false, "lost"));
        assertFalse(isStable(600, true, "back"));
        assertFalse(isStable(689, true, "back"));
        assertTrue(isStable(690, true, "back"));
    }

    @Test
    void nodeThatReturnsTwiceInAnHourNeedsHalfAnHourEvenIfNoOutageWasSeen() {
        assertFalse(isStable(0, true, "first"));
        assertFalse(isStable(10, true, "second"));
        assertFalse(isStable(20, true, "third"));
        assertFalse(isStable(1819, true, "third"));
        assertTrue(isStable(1820, true, "third"));
        assertFalse(isStable(4000, true, "fourth"));
        assertTrue(isStable(4090, true, "fourth"));
    }
}
