package io.trireme.machine.cluster;

/** The kind of nodes that a local cluster has. The names are those of {@code up --runtime}. */
public enum NodeRuntime {
    /** Simulated nodes, all in one process, which run no containers. */
    hollow,
    /** Real nodes, each with an agent and a containerd in namespaces of its own. */
    containerd
}
