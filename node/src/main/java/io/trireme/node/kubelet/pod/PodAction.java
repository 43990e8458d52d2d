package io.trireme.node.kubelet.pod;

import java.time.Duration;
import java.util.List;

/** One step towards a pod's desired state. Repeating a step does no harm. */
public sealed interface PodAction {
    record RunSandbox(int attempt) implements PodAction {}

    record StopSandbox(String id) implements PodAction {}

    record RemoveSandbox(String id) implements PodAction {}

    /**
     * Creates and starts the next instance of a container.
     *
     * @param crashes see {@link RuntimeLabels#CRASHES}
     */
    record Start(PodContainer container, int attempt, int crashes) implements PodAction {}

    /** Starts an instance that was created, but whose start did not follow. */
    record Resume(PodContainer container, String id) implements PodAction {}

    /** Waits out a crash loop back-off. */
    record BackOff(PodContainer container, String exitedId, Duration left) implements PodAction {}

    /**
     * Runs the preStop hook, then signals the container, then kills it.
     *
     * @param message for the Event
     * @param after the ids of containers that must exit before this one is signaled
     * @param restart whether it restarts afterwards, whatever its exit code
     */
    record Stop(
            PodContainer container,
            String id,
            Duration gracePeriod,
            String message,
            List<String> after,
            boolean restart)
            implements PodAction {}

    /** Applies changed requests and limits to a running container. */
    record Resize(PodContainer container, String id) implements PodAction {}

    /** Removes an instance with its logs. */
    record Remove(ContainerInstance instance) implements PodAction {}
}
