package io.trireme.client.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.time.Duration;

/**
 * The annotation of a node's Lease by which a stopping agent says that another one will follow. It
 * names its renewal, because a stock kubelet keeps annotations that it does not know.
 */
public final class RestartNotice {
    /** The time that an agent which stops in order leaves to the next one. */
    public static final Duration DURATION = Duration.ofSeconds(90);

    private static final String ANNOTATION = "trireme.io/restart-renewal";

    private RestartNotice() {}

    /** Whether the Lease's latest renewal has the notice. */
    public static boolean isIn(Lease lease) {
        return FenceDeclaration.annotation(lease, ANNOTATION)
                .equals(FenceDeclaration.renewal(lease));
    }

    /** Adds the notice to a Lease whose {@code renewTime} is already set. */
    public static void addTo(Lease lease) {
        lease.getMetadata().getAnnotations().put(ANNOTATION, FenceDeclaration.renewal(lease));
    }

    public static void removeFrom(Lease lease) {
        lease.getMetadata().getAnnotations().remove(ANNOTATION);
    }
}
