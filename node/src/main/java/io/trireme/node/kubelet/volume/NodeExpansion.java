package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.grpc.Status;
import io.trireme.api.pod.Amounts;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.plugin.PluginException;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/**
 * The node's part of a volume expansion. The external resizer grows the PersistentVolume and marks
 * the claim {@code NodeResizePending}; the node grows the file system and finishes the claim. Only
 * the first node of a ReadWriteMany volume sees that mark, and the others follow the capacity.
 */
final class NodeExpansion {
    private static final String STORAGE = "storage";
    private static final String NOT_REQUIRED = "volume.kubernetes.io/node-expansion-not-required";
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

    private final PodVolume use;
    private final BoundClaim bound;

    /** The size that this node has mounted or expanded to. */
    private long knownBytes;

    NodeExpansion(PodVolume use, BoundClaim bound) {
        this.use = use;
        this.bound = bound;
        this.knownBytes = capacityBytes(bound.claim());
    }

    void runIfDue(Expander expander) throws IOException, InterruptedException {
        PersistentVolumeClaim claim =
                use.context()
                        .client()
                        .resource(PersistentVolumeClaim.class)
                        .require(ObjectKey.of(bound.claim()));
        if (!claim.getMetadata().getUid().equals(bound.claim().getMetadata().getUid())) {
            return;
        }
        if (isDue(claim.getStatus())) {
            finishClaim(claim, expander);
        } else if (capacityBytes(claim) > knownBytes
                && claim.getSpec().getAccessModes().contains("ReadWriteMany")
                && !claim.getMetadata().getAnnotations().containsKey(NOT_REQUIRED)) {
            followClaim(claim, expander);
        }
    }

    /** Leaves the claim alone, since another node has finished it. */
    private void followClaim(PersistentVolumeClaim claim, Expander expander)
            throws IOException, InterruptedException {
        try {
            expander.expandTo(capacityBytes(claim));
            reportSuccess(claim);
        } catch (PluginException e) {
            reportFailure(claim, e);
            if (!INFEASIBLE.contains(e.code())) {
                return;
            }
        }
        knownBytes = capacityBytes(claim);
    }

    private void finishClaim(PersistentVolumeClaim pending, Expander expander)
            throws IOException, InterruptedException {
        ApiClient client = use.context().client();
        var claims = client.resource(PersistentVolumeClaim.class);
        Quantity size =
                client.resource(PersistentVolume.class)
                        .require("", bound.volumeName())
                        .getSpec()
                        .getCapacity()
                        .get(STORAGE);
        pending.getStatus().getAllocatedResourceStatuses().put(STORAGE, "NodeResizeInProgress");
        PersistentVolumeClaim claim = claims.updateStatus(pending);
        PersistentVolumeClaimStatus status = claim.getStatus();
        try {
            expander.expandTo(size.getNumericalAmount().longValue());
        } catch (PluginException e) {
            markFailed(status, e);
            var _ = claims.updateStatus(claim);
            reportFailure(claim, e);
            return;
        }
        status.getCapacity().put(STORAGE, size);
        knownBytes = capacityBytes(claim);
        status.getAllocatedResourceStatuses().remove(STORAGE);
        status.getConditions().removeIf(condition -> CONDITIONS.contains(condition.getType()));
        var _ = claims.updateStatus(claim);
        reportSuccess(claim);
    }

    private static long capacityBytes(PersistentVolumeClaim claim) {
        return Amounts.of(claim.getStatus().getCapacity()).amount(STORAGE);
    }

    private void reportSuccess(PersistentVolumeClaim claim) {
        String message = message("succeeded") + " " + use.context().nodeName();
        use.context().events().normal(use.pod(), "FileSystemResizeSuccessful", message);
        use.context().events().normal(claim, "FileSystemResizeSuccessful", message);
    }

    private void reportFailure(PersistentVolumeClaim claim, PluginException failure) {
        String message = message("failed") + " : " + failure.getMessage();
        use.context().events().warning(use.pod(), "FileSystemResizeFailed", message);
        use.context().events().warning(claim, "FileSystemResizeFailed", message);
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
