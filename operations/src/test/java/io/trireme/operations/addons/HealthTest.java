package io.trireme.operations.addons;

import static io.trireme.operations.addons.AddonStatus.Phase.FAILED;
import static io.trireme.operations.addons.AddonStatus.Phase.HEALTHY;
import static io.trireme.operations.addons.AddonStatus.Phase.PROGRESSING;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.operations.addons.AddonStatus.Phase;

import org.junit.jupiter.api.Test;

final class HealthTest {
    private static void assertPhase(Phase expected, String group, String kind, String live) {
        var tree = YamlTrees.parse(("{" + live + "}").getBytes(UTF_8)).value();
        assertEquals(expected, Health.of(new ObjectRef(group, kind, "a", "b"), tree).phase(), live);
    }

    private static void assertDeployment(Phase expected, String metadata, String status) {
        assertPhase(
                expected,
                "apps",
                "Deployment",
                "metadata: {%s}, spec: {replicas: 2}, status: {updatedReplicas: 2, %s}"
                        .formatted(metadata, status));
    }

    private static String condition(String type, String status) {
        return "status: {conditions: [{type: %s, status: '%s'}]}".formatted(type, status);
    }

    @Test
    void deploymentIsHealthyOnceItIsRolledOut() {
        assertDeployment(HEALTHY, "", "replicas: 2, availableReplicas: 2");
        assertDeployment(
                PROGRESSING,
                "generation: 2",
                "observedGeneration: 1, replicas: 2, availableReplicas: 2");
        assertDeployment(PROGRESSING, "", "replicas: 3, availableReplicas: 2");
        assertDeployment(PROGRESSING, "", "replicas: 2, availableReplicas: 1");
        assertDeployment(
                HEALTHY,
                "annotations: {trireme.io/addon-min-available: '1'}",
                "replicas: 2, availableReplicas: 1");
        assertDeployment(
                FAILED, "", "replicas: 2, conditions: [{type: Progressing, status: 'False'}]");
    }

    @Test
    void setsNeedUpdatedPodsUnlessTheirStrategyLeavesThem() {
        String status = "status: {readyReplicas: 2, updatedReplicas: 1}, spec: {replicas: 2, ";
        assertPhase(PROGRESSING, "apps", "StatefulSet", status + "}");
        assertPhase(HEALTHY, "apps", "StatefulSet", status + "updateStrategy: {type: OnDelete}}");
        assertPhase(
                HEALTHY,
                "apps",
                "StatefulSet",
                status + "updateStrategy: {rollingUpdate: {partition: 1}}}");
        assertPhase(PROGRESSING, "apps", "DaemonSet", "status: {desiredNumberScheduled: 1}");
    }

    @Test
    void otherKindsFollowTheirConditions() {
        assertPhase(PROGRESSING, "batch", "Job", "");
        assertPhase(HEALTHY, "batch", "Job", condition("Complete", "True"));
        assertPhase(FAILED, "batch", "Job", condition("Failed", "True"));
        assertPhase(PROGRESSING, "apiextensions.k8s.io", "CustomResourceDefinition", "");
        assertPhase(PROGRESSING, "example.com", "Job", condition("Ready", "False"));
        assertPhase(HEALTHY, "example.com", "Job", "");
        assertPhase(PROGRESSING, "", "Service", "spec: {type: LoadBalancer}");
    }
}
