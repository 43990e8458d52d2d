package io.trireme.scheduler.framework;

/** The measurements behind the scheduler's metrics. Any thread calls it; it must not block. */
public interface SchedulerObserver {
    SchedulerObserver NONE = new SchedulerObserver() {};

    enum Result {
        SCHEDULED,
        UNSCHEDULABLE,
        ERROR
    }

    enum Queue {
        ACTIVE,
        BACKOFF,
        UNSCHEDULABLE,
        GATED
    }

    /** The sizes of the queues and the cache. */
    record Sizes(
            int active,
            int backoff,
            int unschedulable,
            int gated,
            int nodes,
            int pods,
            int assumedPods) {
        public static final Sizes EMPTY = new Sizes(0, 0, 0, 0, 0, 0, 0);
    }

    /** An attempt ended; a successful one includes its binding. */
    default void attemptFinished(String profile, Result result, long nanos) {}

    /** Filtering and scoring of one pod ended. */
    default void algorithmFinished(long nanos) {}

    /** All plugins of an extension point ran for one pod, for Filter and Score on all nodes. */
    default void extensionPointFinished(
            String profile, ExtensionPoint point, Status.Code code, long nanos) {}

    /** A pod was bound, this long after it was first queued. */
    default void podScheduled(int attempts, long nanos) {}

    /** A pod entered a queue because of an event such as {@code NodeAdd}. */
    default void podQueued(Queue queue, String event) {}

    /** The number of waiting pods that a plugin rejected changed by {@code delta}. */
    default void unschedulablePodsChanged(String profile, String plugin, int delta) {}

    default void preemptionAttempted() {}

    default void preemptionVictims(int count) {}

    default void sizesChanged(Sizes sizes) {}
}
