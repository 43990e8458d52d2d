package io.trireme.controllers.suspicion;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.service.ServicePods;
import io.trireme.controllers.service.ServiceWakeups;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.suspicion.SuspicionState.Status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A Service's pods as its endpoints show them: not ready while their node is unreachable. */
public final class SuspectedPods {
    /** Reports and heartbeats expire without an event. */
    private static final Duration RECHECK = Duration.ofSeconds(3);

    /** A node counts as returning for this long after its suspicion. */
    private static final Duration RETURN_WINDOW = Duration.ofSeconds(30);

    /**
     * @param pods copies where they differ from the stored ones
     * @param recheck present while the result can change without an event
     */
    public record View(List<Pod> pods, Optional<Duration> recheck) {}

    private final ClusterCaches caches;
    private final SuspectedNodes nodes;
    private final Map<String, Instant> lastSuspected = new ConcurrentHashMap<>();

    private SuspectedPods(ClusterCaches caches, SuspectedNodes nodes) {
        this.caches = caches;
        this.nodes = nodes;
    }

    /** From now on wakes the Services with pods on a node whose status changes. */
    public static SuspectedPods watch(ClusterCaches caches, Consumer<ObjectKey> wake) {
        return new SuspectedPods(
                caches,
                SuspectedNodes.watch(
                        caches,
                        SuspectedNodes.MONOTONIC,
                        node -> ServiceWakeups.ofNode(caches, node, wake)));
    }

    /** A Service that publishes addresses that are not ready wants them all, and gets them. */
    public View view(Service service, List<Pod> pods) {
        Instant now = SuspectedNodes.MONOTONIC.instant();
        lastSuspected.values().removeIf(last -> last.plus(RETURN_WINDOW).isBefore(now));
        var suspected = new HashMap<String, Status>();
        for (Pod pod : pods) {
            Status status = nodes.status(PodStates.node(pod));
            if (status != Status.UNSUSPECTED) {
                suspected.put(PodStates.node(pod), status);
                lastSuspected.put(PodStates.node(pod), now);
            }
        }
        if (lastSuspected.isEmpty() || Services.publishesNotReady(service)) {
            return new View(pods, Optional.empty());
        }
        Predicate<Pod> unreachable =
                pod -> suspected.get(PodStates.node(pod)) == Status.UNREACHABLE;
        return new View(
                withoutUnreachable(service, pods, unreachable),
                Optional.of(RECHECK).filter(_ -> !suspected.isEmpty()));
    }

    /** A pod stays ready unless a reachable one can stand in for it. */
    private List<Pod> withoutUnreachable(
            Service service, List<Pod> pods, Predicate<Pod> unreachable) {
        Set<List<Object>> offeredElsewhere = new HashSet<>();
        for (Pod pod : pods) {
            if (!unreachable.test(pod) && isServing(pod)) {
                offeredElsewhere.add(offer(service, pod));
            }
        }
        var shown = new ArrayList<Pod>();
        for (Pod pod : pods) {
            boolean leaves =
                    unreachable.test(pod) && offeredElsewhere.contains(offer(service, pod));
            boolean affected =
                    PodStates.ready(pod) && lastSuspected.containsKey(PodStates.node(pod));
            shown.add(affected ? withReadiness(pod, !leaves) : pod);
        }
        return shown;
    }

    /** EndpointSlices leave out a pod whose Node is gone. */
    private boolean isServing(Pod pod) {
        return caches.nodes().find(ObjectKey.clusterScoped(PodStates.node(pod))).isPresent()
                && PodStates.ready(pod)
                && !PodStates.terminating(pod)
                && !PodStates.finished(pod);
    }

    /** Pods stand in for each other only if they have the same ports and address families. */
    private static List<Object> offer(Service service, Pod pod) {
        return List.of(
                ServicePods.ports(service).stream()
                        .map(port -> ServicePods.targetPort(port, pod).isPresent())
                        .toList(),
                Services.families(service).stream()
                        .map(family -> ServicePods.address(pod, family).isPresent())
                        .toList());
    }

    /**
     * The copy has no transition time. Proxies would otherwise count the pod's whole age as the
     * latency of this change, both when it leaves and when it returns.
     */
    private static Pod withReadiness(Pod pod, boolean ready) {
        return new PodBuilder(pod)
                .editStatus()
                .editMatchingCondition(condition -> "Ready".equals(condition.getType()))
                .withStatus(ready ? "True" : "False")
                .withLastTransitionTime(null)
                .endCondition()
                .endStatus()
                .build();
    }
}
