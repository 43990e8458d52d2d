package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.trireme.client.DeleteOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterRoleAggregationControllerTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void aggregatedRoleFollowsItsParts() throws InterruptedException {
        cluster.server.add(
                new ClusterRoleBuilder()
                        .withNewMetadata()
                        .withName("agg")
                        .endMetadata()
                        .withNewAggregationRule()
                        .addNewClusterRoleSelector()
                        .addToMatchLabels("part", "yes")
                        .endClusterRoleSelector()
                        .endAggregationRule()
                        .build());
        cluster.server.add(part("b", "secrets"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals("secrets", resources()));

            cluster.server.add(part("a", "pods"));
            eventually(() -> assertEquals("pods secrets", resources()));

            cluster.client.resource(ClusterRole.class).delete("", "b", DeleteOptions.DEFAULT);
            eventually(() -> assertEquals("pods", resources()));
            assertTrue(
                    cluster.server.calls().stream()
                            .anyMatch(call ->
                                    call.pathAndQuery()
                                            .endsWith(
                                                    "/clusterroles/agg?fieldManager=clusterrole-aggregation-controller&force=true")));
        }
    }

    private String resources() {
        return String.join(
                " ",
                cluster.find(ClusterRole.class, "agg").orElseThrow().getRules().stream()
                        .flatMap(rule -> rule.getResources().stream())
                        .toList());
    }

    private static ClusterRole part(String name, String resource) {
        return new ClusterRoleBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("part", "yes")
                .endMetadata()
                .addNewRule()
                .withVerbs("get")
                .withResources(resource)
                .endRule()
                .build();
    }
}
