package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.Tolerations;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The conditions under which the node turns new pods away.
 *
 * @param pressure the types of the pressure conditions that are true
 */
public record NodeState(SortedSet<String> pressure, boolean shuttingDown) {
    public static final String MEMORY_PRESSURE = "MemoryPressure";
    public static final String DISK_PRESSURE = "DiskPressure";
    public static final String PID_PRESSURE = "PIDPressure";
    public static final NodeState NORMAL = new NodeState(new TreeSet<>(), false);

    public NodeState {
        pressure = Collections.unmodifiableSortedSet(new TreeSet<>(pressure));
    }

    /** Pressure rejects all but critical pods; memory pressure alone only BestEffort pods. */
    public Optional<Problem> findRejection(Pod pod) {
        if (shuttingDown) {
            return Optional.of(
                    new Problem("NodeShutdown", "Pod was rejected as the node is shutting down."));
        }
        if (pressure.isEmpty()
                || PodPriority.isCritical(pod)
                || (pressure.equals(Set.of(MEMORY_PRESSURE)) && toleratesMemoryPressure(pod))) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        Termination.EVICTED,
                        "Pod was rejected: The node had condition: ["
                                + String.join(" ", pressure)
                                + "]. "));
    }

    private static boolean toleratesMemoryPressure(Pod pod) {
        var taint = new Taint();
        taint.setKey("node.kubernetes.io/memory-pressure");
        taint.setEffect(Tolerations.NO_SCHEDULE);
        return !"BestEffort".equals(pod.getStatus().getQosClass())
                || Tolerations.tolerate(pod, taint);
    }
}
