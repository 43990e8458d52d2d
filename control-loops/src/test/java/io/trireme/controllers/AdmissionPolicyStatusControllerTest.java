package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class AdmissionPolicyStatusControllerTest {
    private static final ResourceType<GenericKubernetesResource> POLICIES =
            new ResourceType<>(
                    GenericKubernetesResource.class,
                    "admissionregistration.k8s.io",
                    "v1",
                    "validatingadmissionpolicies",
                    false);

    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void policyIsCheckedOncePerGeneration() {
        var policy = new GenericKubernetesResource();
        policy.setApiVersion("admissionregistration.k8s.io/v1");
        policy.setKind("ValidatingAdmissionPolicy");
        policy.setMetadata(new ObjectMetaBuilder().withName("p").build());
        policy.setAdditionalProperty(
                "spec",
                Map.of(
                        "matchConstraints",
                        Map.of(
                                "resourceRules",
                                List.of(
                                        Map.of(
                                                "apiGroups",
                                                List.of("apps"),
                                                "apiVersions",
                                                List.of("v1"),
                                                "resources",
                                                List.of("deployments")))),
                        "validations",
                        List.of(Map.of("expression", "object.replicas > 1"))));
        cluster.server.add(POLICIES, policy);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                GenericKubernetesResource checked =
                        cluster.client.resource(POLICIES).require(ObjectKey.clusterScoped("p"));
                assertEquals(1, checked.<Integer>get("status", "observedGeneration"));
                assertEquals(
                        "spec.validations[0].expression",
                        checked.get("status", "typeChecking", "expressionWarnings", 0, "fieldRef"));
            });
        }
    }
}
