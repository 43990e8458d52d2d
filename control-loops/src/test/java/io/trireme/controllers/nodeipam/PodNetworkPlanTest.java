package io.trireme.controllers.nodeipam;

import static io.trireme.api.names.PodNetworkMode.ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.CLUSTER_CIDR_ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.KEY_ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.ROUTES;
import static io.trireme.api.names.PodNetworkMode.TUNNEL_LABEL;
import static io.trireme.api.names.PodNetworkMode.VXLAN;
import static io.trireme.api.names.PodNetworkMode.WIREGUARD;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeSpecBuilder;
import io.trireme.api.names.PodNetworkMode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class PodNetworkPlanTest {
    private final Node node =
            new NodeBuilder().withNewMetadata().withName("a").endMetadata().build();

    @Test
    void routesKeepAnOperatorsTunnelLabelAndRemoveTheSettingsOwn() {
        node.getMetadata().setLabels(Map.of(TUNNEL_LABEL, "always"));
        assertTrue(plan(ROUTES).awaitsRange(node));
        assertFalse(plan(VXLAN).awaitsRange(node));

        node.getMetadata().setAnnotations(Map.of(ANNOTATION, "vxlan"));
        assertTrue(plan(VXLAN).awaitsRange(node));
        assertTrue(
                plan(ROUTES)
                        .findPatch(node)
                        .orElseThrow()
                        .toString()
                        .contains(TUNNEL_LABEL + "=null"));
    }

    @Test
    void wireGuardGivesARangeOnlyAfterTheKey() {
        node.getMetadata()
                .getAnnotations()
                .putAll(Map.of(ANNOTATION, "wireguard", CLUSTER_CIDR_ANNOTATION, "10.244.0.0/16"));
        assertEquals(Optional.empty(), plan(WIREGUARD).findPatch(node));
        assertFalse(plan(WIREGUARD).awaitsRange(node));

        node.getMetadata().getAnnotations().put(KEY_ANNOTATION, "key");
        assertTrue(plan(WIREGUARD).awaitsRange(node));
    }

    @Test
    void nodeWithARangeLearnsTheClustersAndKeepsAnOperatorsTunnelLabel() {
        node.getMetadata().setLabels(Map.of(TUNNEL_LABEL, "always"));
        node.setSpec(
                new NodeSpecBuilder()
                        .withPodCIDR("10.244.1.0/24")
                        .withPodCIDRs("10.244.1.0/24")
                        .build());
        var annotations = Map.of(CLUSTER_CIDR_ANNOTATION, "10.244.0.0/16");

        assertEquals(
                Map.of("metadata", Map.of("annotations", annotations, "labels", Map.of())),
                plan(ROUTES).findPatch(node).orElseThrow());

        node.getMetadata().setAnnotations(annotations);
        assertEquals(Optional.empty(), plan(ROUTES).findPatch(node));
    }

    @Test
    void hollowNodeNeedsNoKey() {
        node.getMetadata().setLabels(Map.of("trireme.io/hollow", "true"));
        assertTrue(plan(WIREGUARD).awaitsRange(node));
    }

    @Test
    void serverWithAnotherSettingDoesNotTurnWireGuardOff() {
        node.getMetadata().setAnnotations(Map.of(ANNOTATION, "wireguard"));
        for (var mode : List.of(ROUTES, VXLAN)) {
            assertEquals(Optional.empty(), plan(mode).findPatch(node));
            assertTrue(plan(mode).conflictsWithAny(List.of(node)));
        }
    }

    private static PodNetworkPlan plan(PodNetworkMode mode) {
        return new PodNetworkPlan(
                mode, ClusterCidrs.parse(List.of("10.244.0.0/16"), 24, 64, List.of()));
    }
}
