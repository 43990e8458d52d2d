package io.trireme.node.kubelet.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.task.HealthTracker;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

final class AvailabilityTest {
    private final HealthTracker tolerant = new HealthTracker(Duration.ofHours(1));
    private final HealthTracker strict = new HealthTracker(Duration.ZERO);
    private NodeStatus stored = new NodeStatus();
    private List<String> events = List.of();

    private void store(String type, String status, String reason) {
        stored.getConditions().add(new NodeCondition(null, null, "", reason, status, type));
    }

    private List<String> sync() {
        NodeStatus status = ObjectCodec.copy(stored);
        Availability.NETWORK.update(
                stored,
                status,
                List.of(tolerant.health(), strict.health()),
                "2026-01-01T00:00:00Z");
        events = NodeStatusPlan.conditionChanges(stored, status);
        stored = status;
        return status.getConditions().stream()
                .map(one ->
                        (one.getType() + "=" + one.getStatus() + " " + one.getMessage()).strip())
                .toList();
    }

    @Test
    void readyNodeReportsOnlyALastingFailureAndStaysReady() {
        store("Ready", "True", "KubeletReady");
        tolerant.failed("short");
        assertEquals(List.of("Ready=True"), sync());

        strict.failed("lasting\n  error");
        assertEquals(List.of("Ready=True", "NetworkUnavailable=True lasting error"), sync());
        assertEquals(List.of("NodeNetworkUnavailable"), events);
    }

    @Test
    void newNodeReportsItsFirstFailure() {
        tolerant.failed("port 53 is taken");
        assertEquals(List.of("NetworkUnavailable=True port 53 is taken"), sync());
    }

    @Test
    void restartedAgentClearsTheConditionOnlyWhenAllPartsWork() {
        store("NetworkUnavailable", "True", "KubeletNetworkUnavailable");
        strict.succeeded();
        assertEquals(List.of("NetworkUnavailable=True"), sync());

        tolerant.succeeded();
        assertEquals(List.of("NetworkUnavailable=False the node's network works"), sync());
        assertEquals(List.of("NodeNetworkAvailable"), events);
    }

    @Test
    void conditionOfAnotherControllerIsNeitherTakenOverNorCleared() {
        store("NetworkUnavailable", "True", "NoRouteCreated");
        tolerant.succeeded();
        strict.failed("error");
        assertEquals(List.of("NetworkUnavailable=True"), sync());
        strict.succeeded();
        assertEquals(List.of("NetworkUnavailable=True"), sync());
    }
}
