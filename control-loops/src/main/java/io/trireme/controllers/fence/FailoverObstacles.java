package io.trireme.controllers.fence;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.workload.Owners;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The reasons why fenced pods cannot move, and the Events that report them. */
public final class FailoverObstacles {
    /** A node that enforces the fence declares a new pod well within this time. */
    private static final Duration DECLARATION_TIME = Duration.ofSeconds(15);

    /** Events expire after an hour. */
    private static final Duration EVENT_PERIOD = Duration.ofMinutes(30);

    private static final String UNDECLARED =
            "its node has not declared that it enforces the fence. A stock kubelet or an older agent never does";

    private record Report(String reason, Instant due) {}

    private final FencedVolumes volumes;
    private final EventRecorder events;

    /** By node and pod uid. Each worker touches its own node's entry only. */
    private final Map<String, Map<String, Report>> reports = new ConcurrentHashMap<>();

    FailoverObstacles(FencedVolumes volumes, EventRecorder events) {
        this.volumes = volumes;
        this.events = events;
    }

    Optional<String> find(Pod pod, FenceDeclaration declaration) {
        return find(pod, volumes.of(pod), declaration);
    }

    /**
     * The reason why a pod that asks for fenced failover does not get it.
     *
     * @param volumes those of the pod's claims
     */
    public static Optional<String> find(
            Pod pod, Stream<PersistentVolume> volumes, FenceDeclaration declaration) {
        Optional<String> owner = Owners.controllerOf(pod).map(OwnerReference::getKind);
        if (owner.isEmpty() && !PodStates.terminating(pod)) {
            return Optional.of("no controller would create it again");
        }
        if (owner.filter(Set.of("DaemonSet", "Node")::contains).isPresent()) {
            return Optional.of("a DaemonSet's pod or a static pod belongs to its node");
        }
        return FencedVolumes.findLocal(volumes)
                .map(volume -> "its volume " + volume + " is local to the node")
                .or(
                        () ->
                                Optional.of(UNDECLARED)
                                        .filter(
                                                _ ->
                                                        !declaration
                                                                .pods()
                                                                .contains(
                                                                        pod.getMetadata()
                                                                                .getUid())));
    }

    /** Reports the obstacles of all fenced pods of a node. */
    void report(String node, List<Pod> pods, FenceDeclaration declaration, Instant now) {
        Map<String, Report> before = reports.getOrDefault(node, Map.of());
        var after = new HashMap<String, Report>();
        for (Pod pod : pods) {
            String uid = pod.getMetadata().getUid();
            find(pod, declaration)
                    .ifPresent(
                            reason ->
                                    after.put(
                                            uid,
                                            report(
                                                    pod,
                                                    reason,
                                                    Optional.ofNullable(before.get(uid)),
                                                    now)));
        }
        reports.compute(node, (_, _) -> after.isEmpty() ? null : after);
    }

    private Report report(Pod pod, String reason, Optional<Report> last, Instant now) {
        Report report =
                last.filter(one -> one.reason().equals(reason))
                        .orElse(
                                new Report(
                                        reason,
                                        reason.equals(UNDECLARED)
                                                ? now.plus(DECLARATION_TIME)
                                                : now));
        if (report.due().isAfter(now)) {
            return report;
        }
        events.warning(
                pod, "FailoverImpossible", "The pod cannot move if its node is lost: " + reason);
        return new Report(reason, now.plus(EVENT_PERIOD));
    }
}
