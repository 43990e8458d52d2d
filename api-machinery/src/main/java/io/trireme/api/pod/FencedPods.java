package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Pod;

/** The pods that opt in to fenced failover: they stop when their node cannot renew its Lease. */
public final class FencedPods {
    /** With the value {@link #FENCED}, this annotation opts a pod in. */
    public static final String ANNOTATION = "trireme.io/failover";

    public static final String FENCED = "fenced";

    /** Keeps the replacements off a fenced node, which may count as ready for much longer. */
    public static final String TAINT = "trireme.io/fenced";

    private FencedPods() {}

    /** Whether the pod asks for fenced failover. */
    public static boolean isRequested(Pod pod) {
        var annotations = pod.getMetadata().getAnnotations();
        return annotations != null && FENCED.equals(annotations.get(ANNOTATION));
    }
}
