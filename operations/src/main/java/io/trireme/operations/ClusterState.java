package io.trireme.operations;

import java.util.List;
import java.util.Optional;

/** The machines of the cluster, as one server knows them now. */
public interface ClusterState {
    /**
     * A server and a node of one name are one machine. A hollow node is none.
     *
     * @param ready whether it is a server or a Ready node
     */
    record Machine(String name, boolean server, boolean node, boolean ready) {}

    /** Servers first, then workers, each in the order of their names. */
    List<Machine> machines();

    Optional<Machine> findMachine(String name);

    /** Whether the others would form a quorum without one voter, if all were healthy. */
    boolean survivesStop();

    /** Why a server must not stop now; empty if it may. */
    Optional<String> findStopObstacle(String server) throws InterruptedException;
}
