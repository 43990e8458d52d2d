package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.config.admin.RejectedException;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class NodeSelectionTest {
    private final List<Node> nodes =
            List.of(node("a", "True"), node("b", "Unknown"), node("c", "True"));

    @Test
    void singleNodeGetsAHealthyPeer() {
        assertEquals(
                new NodeSelection(List.of(nodes.getFirst()), Optional.of(nodes.getLast())),
                NodeSelection.of(nodes, List.of("a", "a"), List.of("a", "b", "c")));
    }

    @Test
    void allNodesIncludeThoseThatAreDown() {
        assertEquals(
                new NodeSelection(nodes, Optional.empty()),
                NodeSelection.of(nodes, List.of(), List.of("a", "c")));
    }

    @Test
    void nothingToCheckIsAnError() {
        assertThrows(
                RejectedException.class, () -> NodeSelection.of(nodes, List.of("d"), List.of()));
        assertThrows(
                RejectedException.class, () -> NodeSelection.of(List.of(), List.of(), List.of()));
    }

    @Test
    void peerIsTheNodeWithTheLatestHeartbeat() {
        var peers =
                NodeSelection.byLastHeartbeat(List.of(lease("a", "900"), lease("c", "1000000950")));

        assertEquals(
                Optional.of(nodes.getLast()), NodeSelection.of(nodes, List.of("b"), peers).peer());
        assertEquals(Optional.empty(), NodeSelection.of(nodes, List.of("b"), List.of()).peer());
    }

    private static Lease lease(String node, String revision) {
        return new LeaseBuilder()
                .withNewMetadata()
                .withName(node)
                .withResourceVersion(revision)
                .endMetadata()
                .build();
    }

    private static Node node(String name, String ready) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build();
    }
}
