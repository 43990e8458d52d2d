package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;

import java.util.Set;

/** The pods that opt in to fenced failover: they stop when their node cannot renew its Lease. */
public final class FencedPods {
    /** With the value {@link #FENCED}, this annotation opts a pod in. */
    public static final String ANNOTATION = "trireme.io/failover";

    public static final String FENCED = "fenced";

    /** Keeps the replacements off a fenced node, which may count as ready for much longer. */
    public static final String TAINT = "trireme.io/fenced";

    /** Kubernetes' taint for a node that no longer uses its volumes. Storage drivers read it. */
    public static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    /**
     * The value of the fence's own {@link #OUT_OF_SERVICE} taint, which holds only for the revoked
     * pods. The node may still run its others.
     */
    public static final String OUT_OF_SERVICE_VALUE = "trireme-fenced";

    private FencedPods() {}

    /** Whether an operator, and not the fence, has declared that the whole machine is off. */
    public static boolean isDeclaredOff(Node node) {
        return Tolerations.taints(node).stream()
                .anyMatch(taint ->
                        OUT_OF_SERVICE.equals(taint.getKey())
                                && !OUT_OF_SERVICE_VALUE.equals(taint.getValue()));
    }

    /** Whether the pod asks for fenced failover. */
    public static boolean isRequested(Pod pod) {
        var annotations = pod.getMetadata().getAnnotations();
        return annotations != null && FENCED.equals(annotations.get(ANNOTATION));
    }

    /** Whether the pod has a controller that would create it again on another node. */
    public static boolean isReplacedElsewhere(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .anyMatch(owner -> !Set.of("DaemonSet", "Node").contains(owner.getKind()));
    }
}
