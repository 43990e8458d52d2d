package io.trireme.node.kubelet.status;

import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.task.HealthTracker.Health;
import io.trireme.node.task.HealthTracker.State;

import java.util.List;
import java.util.Optional;

/**
 * The conditions that keep new pods away from a node. Ready would also evict its pods and remove
 * them from Services. A condition is absent until its first failure. Pure.
 */
enum Availability {
    NETWORK("Network", "the node's network works"),
    SANDBOX("Sandbox", "pod sandboxes start");

    private final String type;
    private final String failedReason;
    private final String healthyReason;
    private final String healthyMessage;

    Availability(String subject, String healthyMessage) {
        this.type = subject + "Unavailable";
        this.failedReason = "Kubelet" + type;
        this.healthyReason = "Kubelet" + subject + "Available";
        this.healthyMessage = healthyMessage;
    }

    /** Whether the condition is true by this agent's report, or by its predecessor's. */
    boolean isReportedIn(NodeStatus status) {
        return findTrue(status).filter(found -> failedReason.equals(found.getReason())).isPresent();
    }

    /** Updates the condition in {@code status}, which is to replace {@code stored}. */
    void update(NodeStatus stored, NodeStatus status, List<Health> parts, String now) {
        boolean reported = isReportedIn(stored);
        if (!reported && findTrue(stored).isPresent()) {
            // A CNI plugin or a cloud's route controller has set it.
            return;
        }
        // Only a node that takes pods has a short failure tolerated.
        boolean tolerant = !reported && NodeStatusPlan.isReady(stored);
        List<String> causes =
                parts.stream()
                        .filter(part ->
                                tolerant ? part.state() == State.FAILED : part.lastAttemptFailed())
                        .map(Health::cause)
                        .toList();
        boolean recovered =
                reported && parts.stream().allMatch(part -> part.state() == State.HEALTHY);
        if (recovered || !causes.isEmpty()) {
            new NodeStatusPlan.Conditions(status.getConditions(), now)
                    .set(
                            type,
                            !recovered,
                            new Problem(failedReason, String.join("; ", causes)),
                            new Problem(healthyReason, healthyMessage));
        }
    }

    private Optional<NodeCondition> findTrue(NodeStatus status) {
        return status.getConditions().stream()
                .filter(one -> type.equals(one.getType()) && "True".equals(one.getStatus()))
                .findFirst();
    }
}
