package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.grpc.Status;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.kubelet.plugin.PluginException;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/**
 * The node's part of a volume expansion. The external resizer grows the PersistentVolume and marks
 * the claim {@code NodeResizePending}; the node grows the file system and finishes the claim.
 */
record NodeExpansion(PodVolume use, BoundClaim bound) {
    private static final String STORAGE = "storage";
    private static final String PENDING_CONDITION = "FileSystemResizePending";
    private static final String ERROR_CONDITION = "NodeResizeError";
    private static final Set<String> CONDITIONS =
            Set.of(PENDING_CONDITION, ERROR_CONDITION, "Resizing", "ControllerResizeError");

    /** The errors that no retry with the same size can cure. */
    private static final Set<Status.Code> INFEASIBLE =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.OUT_OF_RANGE, Status.Code.NOT_FOUND);

    interface Expander {
        void expandTo(long bytes) throws IOException, InterruptedException;
    }

    void runIfDue(Expander expander) throws IOException, InterruptedException {
        ApiClient client = use.context().client();
        EventRecorder events = use.context().events();
        var claims = client.resource(PersistentVolumeClaim.class);
        PersistentVolumeClaim claim = claims.require(ObjectKey.of(bound.claim()));
        if (!claim.getMetadata().getUid().equals(bound.claim().getMetadata().getUid())
                || !isDue(claim.getStatus())) {
            return;
        }
        Quantity size =
                client.resource(PersistentVolume.class)
                        .require("", bound.volumeName())
                        .getSpec()
                        .getCapacity()
                        .get(STORAGE);
        claim.getStatus().getAllocatedResourceStatuses().put(STORAGE, "NodeResizeInProgress");
        claim = claims.updateStatus(claim);
        PersistentVolumeClaimStatus status = claim.getStatus();
        try {
            expander.expandTo(size.getNumericalAmount().longValue());
        } catch (PluginException e) {
            markFailed(status, e);
            var _ = claims.updateStatus(claim);
            String message = message("failed") + " : " + e.getMessage();
            events.warning(use.pod(), "FileSystemResizeFailed", message);
            events.warning(claim, "FileSystemResizeFailed", message);
            return;
        }
        status.getCapacity().put(STORAGE, size);
        status.getAllocatedResourceStatuses().remove(STORAGE);
        status.getConditions().removeIf(condition -> CONDITIONS.contains(condition.getType()));
        var _ = claims.updateStatus(claim);
        String message = message("succeeded") + " " + use.context().nodeName();
        events.normal(use.pod(), "FileSystemResizeSuccessful", message);
        events.normal(claim, "FileSystemResizeSuccessful", message);
    }

    /** Resizers from before Kubernetes 1.32 set only the condition. */
    private static boolean isDue(PersistentVolumeClaimStatus status) {
        return switch (status.getAllocatedResourceStatuses().getOrDefault(STORAGE, "")) {
            case "NodeResizePending", "NodeResizeInProgress" -> true;
            case "" ->
                    status.getConditions().stream()
                            .anyMatch(condition -> PENDING_CONDITION.equals(condition.getType()));
            default -> false;
        };
    }

    private void markFailed(PersistentVolumeClaimStatus status, PluginException failure) {
        if (INFEASIBLE.contains(failure.code())) {
            status.getAllocatedResourceStatuses().put(STORAGE, "NodeResizeInfeasible");
        }
        var condition = new PersistentVolumeClaimCondition();
        condition.setType(ERROR_CONDITION);
        condition.setStatus("True");
        condition.setLastTransitionTime(
                use.context().clock().instant().truncatedTo(ChronoUnit.SECONDS).toString());
        condition.setMessage("failed to expand pvc with " + failure.getMessage());
        status.getConditions().removeIf(old -> ERROR_CONDITION.equals(old.getType()));
        status.getConditions().add(condition);
    }

    private String message(String outcome) {
        return "MountVolume.NodeExpandVolume %s for volume \"%s\""
                .formatted(outcome, bound.volumeName());
    }
}
