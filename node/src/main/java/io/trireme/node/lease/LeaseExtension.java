package io.trireme.node.lease;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.util.List;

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

    /** Reads the stored Lease, before {@link #prepare} gets it with a new spec. */
    default void observe(Lease stored) {}

    /** Returns an extension that applies this one and then the other. */
    default LeaseExtension andThen(LeaseExtension other) {
        LeaseExtension first = this;
        return new LeaseExtension() {
            @Override
            public void observe(Lease stored) {
                first.observe(stored);
                other.observe(stored);
            }

            @Override
            public Runnable prepare(Lease lease) {
                var steps = List.of(first.prepare(lease), other.prepare(lease));
                return () -> steps.forEach(Runnable::run);
            }

            @Override
            public LeaseTiming adjust(LeaseTiming timing) {
                return other.adjust(first.adjust(timing));
            }
        };
    }

    /** The pace that this part needs, given the one that the node would have without it. */
    default LeaseTiming adjust(LeaseTiming timing) {
        return timing;
    }
}
