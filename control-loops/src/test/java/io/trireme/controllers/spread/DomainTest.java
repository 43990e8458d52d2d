package io.trireme.controllers.spread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class DomainTest {
    private static Node node(String name, String zone) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("topology.kubernetes.io/zone", zone)
                .endMetadata()
                .build();
    }

    @Test
    void smallestCommonDomainIsANodeOrElseAZone() {
        assertEquals(
                Optional.of(new Domain("node", "a")),
                Domain.findCommon(List.of(node("a", "east"), node("a", "east"))));
        assertEquals(
                Optional.of(new Domain("zone", "east")),
                Domain.findCommon(List.of(node("a", "east"), node("b", "east"))));
        assertEquals(
                Optional.empty(), Domain.findCommon(List.of(node("a", "east"), node("b", "west"))));
        assertEquals(Optional.empty(), Domain.findCommon(List.of(node("a", ""), node("b", ""))));
    }

    @Test
    void nodeWithoutAZoneIsNoWayOutOfOne() {
        var east = new Domain("zone", "east");

        assertTrue(east.excludes(node("c", "west")));
        assertFalse(east.excludes(node("c", "east")));
        assertFalse(east.excludes(node("c", "")));
    }
}
