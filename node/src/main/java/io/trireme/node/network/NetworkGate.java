package io.trireme.node.network;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Work;

import java.io.IOException;
import java.util.List;

/** The kubelet's link to the enforcement of NetworkPolicies. Each pod's worker calls it. */
public interface NetworkGate {
    /** The gate of a node that enforces no policies. */
    NetworkGate OPEN =
            new NetworkGate() {
                @Override
                public void update(Pod pod, List<String> addresses, Runnable wake) {}

                @Override
                public boolean mayStart(String podUid, boolean isStatic) {
                    return true;
                }
            };

    /**
     * Reports the addresses of a pod's sandbox, none once it has stopped.
     *
     * @param wake is called when {@link #mayStart} may have turned true
     */
    void update(Pod pod, List<String> addresses, Runnable wake);

    /** Whether the first container of the pod's sandbox may start. */
    boolean mayStart(String podUid, boolean isStatic) throws InterruptedException;

    /** Runs the creation of a pod's sandbox, whose addresses the gate may choose. */
    default void createSandbox(Pod pod, Work creation) throws IOException, InterruptedException {
        creation.run();
    }

    /** Whether a pod's address is no longer routed to this node, so the pod needs a new sandbox. */
    default boolean isStale(String address) {
        return false;
    }
}
