package io.trireme.scheduler.framework;

import io.trireme.client.ObjectKey;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The nodes and their bound and assumed pods. For the scheduling thread only. */
public interface Snapshot {
    /** All nodes, with their zones interleaved. */
    List<NodeInfo> nodes();

    Optional<NodeInfo> findNode(String name);

    /** The bound and assumed pods that use a PersistentVolumeClaim. */
    Collection<PodInfo> podsUsingClaim(ObjectKey claim);
}
