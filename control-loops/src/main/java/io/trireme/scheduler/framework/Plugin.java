package io.trireme.scheduler.framework;

import java.time.Duration;
import java.util.List;

/** A scheduler plugin. The nested interfaces are the extension points, in the order they run. */
public interface Plugin {
    /** The highest score of a node after normalization. */
    int MAX_NODE_SCORE = 100;

    /**
     * The changes after which a pod that this plugin rejected is retried. A change of the pod's own
     * spec or labels always retries it, and so does a new node.
     */
    default List<QueueingHint<?>> queueingHints() {
        return List.of();
    }

    /** Keeps a pod out of the active queue until a hint fires or {@link Handle#activate}. */
    interface PreEnqueue extends Plugin {
        Status preEnqueue(PodInfo pod);
    }

    /** Orders the active queue. Pods that compare equal are taken in the order they were queued. */
    interface QueueSort extends Plugin {
        int compare(PodInfo one, PodInfo other);
    }

    interface PreFilter extends Plugin {
        PreFilterResult preFilter(CycleState state, PodInfo pod);

        /** Updates a copy of the state after {@code added} was put on a copy of the node. */
        default void addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {}

        /** Updates a copy of the state after {@code removed} was taken off a copy of the node. */
        default void removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {}
    }

    interface Filter extends Plugin {
        Status filter(CycleState state, PodInfo pod, NodeInfo node);
    }

    /** Runs when no node fits, until one plugin succeeds or returns an unresolvable status. */
    interface PostFilter extends Plugin {
        PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis);
    }

    interface PreScore extends Plugin {
        Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible);
    }

    interface Score extends Plugin {
        long score(CycleState state, PodInfo pod, NodeInfo node);

        /** Maps the scores, one per feasible node, to the range from 0 to 100 in place. */
        default void normalizeScores(CycleState state, PodInfo pod, long[] scores) {}
    }

    interface Reserve extends Plugin {
        Status reserve(CycleState state, PodInfo pod, String nodeName);

        /** Runs after any later failure and when the term ends, even if reserve did not run. */
        void unreserve(CycleState state, PodInfo pod, String nodeName);
    }

    interface Permit extends Plugin {
        /** Approves, rejects, or returns {@link Status.Code#WAIT}: see {@link WaitingPod}. */
        Status permit(CycleState state, PodInfo pod, String nodeName);

        /** How long a pod waits for this plugin before it is rejected. */
        default Duration permitTimeout() {
            return Duration.ofMinutes(15);
        }
    }

    interface PreBind extends Plugin {
        /**
         * Whether {@link #preBind} has anything to do, which makes the pod a {@link WaitingPod}.
         */
        boolean needsPreBind(CycleState state);

        Status preBind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException;
    }

    /** A client exception with an unknown outcome is retried on the same node. */
    interface Bind extends Plugin {
        Status bind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException;
    }

    interface PostBind extends Plugin {
        void postBind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException;
    }

    /**
     * A plugin whose Filter and raw Score depend only on the pod's signature and on the {@link
     * NodeInfo}. Pods with equal signatures share its results until the node changes.
     */
    interface NodeLocal extends Plugin {
        /** The parts of the pod that the plugin reads, as a value with equals and hashCode. */
        Object signature(PodInfo pod);
    }

    /** A plugin that keeps its own index of the cluster. It hears of a change before hints run. */
    interface Indexing extends Plugin {
        /** A pod was bound or assumed on a known node. An update is a removal and an addition. */
        default void podAdded(PodInfo pod, NodeInfo node) {}

        default void podRemoved(PodInfo pod, NodeInfo node) {}

        /** A node changed, or an object of another kind than Pod that some hint names. */
        default void objectChanged(ClusterEvent<?> event) {}
    }
}
