package io.trireme.apiserver.authorization;

import io.trireme.api.GroupResource;

/** The relations between nodes and the objects that their pods need. */
public interface NodeGraph {
    /**
     * Whether a path leads from an object to a node, as far as this server knows.
     *
     * @param namespace empty for a cluster-scoped object
     */
    boolean connects(String node, GroupResource resource, String namespace, String name);

    /**
     * Waits until the graph holds every write that was acknowledged before this call.
     *
     * @return false if it could not catch up
     */
    boolean catchUp();
}
