package io.trireme.operations;

import java.io.IOException;
import java.util.Map;

/** A kind of operation: its planner, and the actions that servers run for it. */
public interface OperationKind {
    String name();

    /**
     * Makes the plan and changes nothing. The same parameters must give the same plan on every
     * server while the cluster's machines stay the same.
     *
     * @throws io.trireme.config.ConfigException if the operation cannot be done
     */
    Plan plan(Map<String, String> parameters, ClusterState cluster)
            throws IOException, InterruptedException;

    /**
     * Stores what the plan's tasks need and the plan cannot hold. The operation may then fail to
     * start because another has, so this must not disturb a running one.
     */
    default void prepare(Map<String, String> parameters, Plan plan)
            throws IOException, InterruptedException {}

    /** Stores what must outlive an ended operation of any kind, before the next replaces it. */
    default void recordEnd(Operation ended) {}

    /** The actions of its tasks at {@code CLUSTER} and {@code SERVER}, by name. */
    default Map<String, Action> actions() {
        return Map.of();
    }
}
