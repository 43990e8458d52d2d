package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What controllers ask of a pod's status. */
public final class PodStates {
    private PodStates() {}

    public static String phase(Pod pod) {
        return pod.getStatus() == null || pod.getStatus().getPhase() == null
                ? ""
                : pod.getStatus().getPhase();
    }

    /** The node it is bound to; empty if none. */
    public static String node(Pod pod) {
        String node = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
        return node == null ? "" : node;
    }

    public static boolean terminating(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    /** Whether its containers have all ended for good. */
    public static boolean finished(Pod pod) {
        return phase(pod).equals("Succeeded") || phase(pod).equals("Failed");
    }

    /** Whether it counts as a replica: neither finished nor terminating. */
    public static boolean active(Pod pod) {
        return !finished(pod) && !terminating(pod);
    }

    public static boolean ready(Pod pod) {
        return condition(pod, "Ready").filter(c -> "True".equals(c.getStatus())).isPresent();
    }

    /**
     * Whether it runs and is ready. An evicted pod keeps its condition, so the phase counts too.
     */
    public static boolean serves(Pod pod) {
        return phase(pod).equals("Running") && ready(pod);
    }

    /** Since when it is ready; empty when it is not, or its condition carries no time. */
    public static Optional<Instant> readySince(Pod pod) {
        return condition(pod, "Ready")
                .filter(c -> "True".equals(c.getStatus()))
                .flatMap(c -> Timestamps.parse(c.getLastTransitionTime()));
    }

    /** Whether it has been ready for at least {@code minReady} (zero: ready is enough). */
    public static boolean available(Pod pod, Duration minReady, Instant now) {
        if (!ready(pod)) {
            return false;
        }
        return minReady.isZero()
                || readySince(pod).filter(since -> !since.plus(minReady).isAfter(now)).isPresent();
    }

    /** Until when a ready pod still waits to be available; empty if it does not wait. */
    private static Optional<Instant> availableAt(Pod pod, Duration minReady, Instant now) {
        return readySince(pod).map(since -> since.plus(minReady)).filter(at -> at.isAfter(now));
    }

    /** How long until the next of these ready pods becomes available; no event will tell. */
    public static Optional<Duration> nextAvailable(
            Collection<Pod> ready, Duration minReady, Instant now) {
        return ready.stream()
                .flatMap(pod -> availableAt(pod, minReady, now).stream())
                .min(Instant::compareTo)
                .map(at -> Duration.between(now, at));
    }

    public static Optional<PodCondition> condition(Pod pod, String type) {
        if (pod.getStatus() == null || pod.getStatus().getConditions() == null) {
            return Optional.empty();
        }
        return pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst();
    }

    /** The largest restart count among its containers. */
    public static int maxRestarts(Pod pod) {
        return pod.getStatus() == null
                ? 0
                : maxRestarts(pod.getStatus().getContainerStatuses(), _ -> true);
    }

    /** The largest restart count among its sidecars, the init containers that always restart. */
    public static int maxSidecarRestarts(Pod pod) {
        if (pod.getStatus() == null || pod.getSpec().getInitContainers() == null) {
            return 0;
        }
        Set<String> sidecars =
                pod.getSpec().getInitContainers().stream()
                        .filter(one -> "Always".equals(one.getRestartPolicy()))
                        .map(Container::getName)
                        .collect(Collectors.toSet());
        return maxRestarts(
                pod.getStatus().getInitContainerStatuses(),
                one -> sidecars.contains(one.getName()));
    }

    private static int maxRestarts(
            List<ContainerStatus> containers, Predicate<ContainerStatus> which) {
        if (containers == null) {
            return 0;
        }
        return containers.stream()
                .filter(which)
                .map(ContainerStatus::getRestartCount)
                .mapToInt(count -> count == null ? 0 : count)
                .max()
                .orElse(0);
    }
}
