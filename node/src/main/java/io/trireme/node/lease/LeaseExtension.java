package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

/** A part of the agent that adds to each renewal of the node's Lease. */
public interface LeaseExtension {
    LeaseExtension NONE = _ -> () -> {};

    /**
     * Changes the Lease just before it is sent with the resourceVersion at which it was read. One
     * renewal is prepared at a time.
     *
     * @return the step to run if the server confirms the write
     */
    Runnable prepare(Lease lease);

    /** The pace that this part needs, given the one that the node would have without it. */
    default LeaseTiming adjust(LeaseTiming timing) {
        return timing;
    }
}
