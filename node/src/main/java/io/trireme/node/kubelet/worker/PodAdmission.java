package io.trireme.node.kubelet.worker;

import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.pod.AdmissionPlan;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.pod.PodFootprint;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.pod.Termination;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The admission of pods to the node, one at a time. Any worker may call it. */
final class PodAdmission {
    private static final Duration PREEMPTION_WAIT = Duration.ofMinutes(1);

    private final NodeContext context;
    private final NodeView node;
    private final Informer<Pod> pods;
    private final Supplier<List<Pod>> running;
    private final Supplier<PodControl> control;

    /**
     * The {@link PodFootprint#sharedBytes} by uid of the admitted pods, whose status may not show
     * the admission yet. Guarded by this.
     */
    private final Map<String, Long> admitted = new HashMap<>();

    /**
     * By uid, the pods that were resized, with their present size. Their status in the API shows it
     * only later. Guarded by this.
     */
    private final Map<String, Pod> resized = new HashMap<>();

    /**
     * @param running the API's pods and the static ones, without mirror pods
     */
    PodAdmission(
            NodeContext context,
            NodeView node,
            Informer<Pod> pods,
            Supplier<List<Pod>> running,
            Supplier<PodControl> control) {
        this.context = context;
        this.node = node;
        this.pods = pods;
        this.running = running;
        this.control = control;
    }

    /** Reserves the pod's resources, or returns why it is rejected. */
    Optional<Problem> admit(Pod pod, boolean unchecked) throws InterruptedException {
        if (unchecked) {
            reserve(pod);
            return Optional.empty();
        }
        Optional<Problem> rejection =
                node.reporter()
                        .state()
                        .findRejection(pod)
                        .or(() -> node.policy().sysctls().findRejection(pod));
        if (rejection.isPresent()) {
            return rejection;
        }
        if (PodOrigin.isStatic(pod)) {
            return admitOrPreempt(pod, node.reporter().node());
        }
        // The pods that ran before a restart come first.
        while (!pods.hasSynced()) {
            Thread.sleep(Duration.ofMillis(50));
        }
        Optional<Node> cached = node.informer().find(key());
        if (cached.isPresent() && tryAdmit(pod, cached.get()).isEmpty()) {
            return Optional.empty();
        }
        // A rejection is final, and the scheduler may have seen a newer Node than the cache has.
        return admitOrPreempt(pod, context.client().resource(Node.class).require(key()));
    }

    /**
     * Reserves the other resources that a pod's spec now asks for, or returns why they do not fit.
     */
    synchronized Optional<Problem> admitResize(Pod pod, PodStatus status) {
        String uid = pod.getMetadata().getUid();
        boolean changed = AdmissionPlan.isResized(pod, status);
        Optional<Problem> obstacle =
                node.informer()
                        .find(key())
                        .filter(_ -> changed)
                        .flatMap(current -> plan(pod, current).findResizeObstacle(pod));
        if (obstacle.isPresent()) {
            resized.computeIfPresent(uid, (_, _) -> AdmissionPlan.asAllocated(pod, status));
        } else if (changed || resized.containsKey(uid)) {
            resized.put(uid, pod);
        }
        return obstacle;
    }

    synchronized void release(String podUid) {
        admitted.remove(podUid);
        resized.remove(podUid);
    }

    private synchronized void reserve(Pod pod) {
        admitted.put(pod.getMetadata().getUid(), PodFootprint.sharedBytes(pod));
    }

    private Optional<Problem> admitOrPreempt(Pod pod, Node current) throws InterruptedException {
        List<Pod> victims;
        synchronized (this) {
            Optional<Problem> rejection = tryAdmit(pod, current);
            // Preemption frees what pods request, which does not help a pod that is too large.
            victims =
                    rejection.isEmpty() || findTooLarge(pod).isPresent()
                            ? List.of()
                            : plan(pod, current).victimsFor(pod);
            if (victims.isEmpty()) {
                return rejection;
            }
            reserve(pod);
        }
        for (Pod victim : victims) {
            var termination = Termination.forCriticalPod(victim);
            if (control.get().terminate(victim, termination)) {
                context.events()
                        .warning(victim, termination.why().reason(), termination.why().message());
            }
        }
        // A victim that hangs must not keep a critical pod from starting.
        var _ = control.get().awaitTerminated(victims, PREEMPTION_WAIT);
        return Optional.empty();
    }

    private synchronized Optional<Problem> findTooLarge(Pod pod) {
        long takenBytes =
                running.get().stream()
                        .filter(other -> !PodStates.finished(other))
                        .mapToLong(other -> admitted.getOrDefault(other.getMetadata().getUid(), 0L))
                        .sum();
        return PodFootprint.findRejection(pod, takenBytes);
    }

    private synchronized Optional<Problem> tryAdmit(Pod pod, Node current) {
        Optional<Problem> rejection =
                findTooLarge(pod).or(() -> plan(pod, current).findRejection(pod));
        if (rejection.isEmpty()) {
            reserve(pod);
        }
        return rejection;
    }

    private AdmissionPlan plan(Pod pod, Node current) {
        List<Pod> others =
                running.get().stream()
                        .filter(other ->
                                !other.getMetadata().getUid().equals(pod.getMetadata().getUid()))
                        .filter(other -> !PodStates.finished(other))
                        .filter(other ->
                                other.getStatus().getStartTime() != null
                                        || admitted.containsKey(other.getMetadata().getUid()))
                        .map(other ->
                                requireNonNullElseGet(
                                        resized.get(other.getMetadata().getUid()),
                                        () -> AdmissionPlan.asAllocated(other, other.getStatus())))
                        .toList();
        // The Node's status adds the extended resources that others advertise.
        Amounts advertised =
                current.getStatus() == null
                        ? Amounts.NONE
                        : Amounts.of(current.getStatus().getCapacity());
        return new AdmissionPlan(current, advertised.with(Amounts.of(node.allocatable())), others);
    }

    private ObjectKey key() {
        return ObjectKey.clusterScoped(context.nodeName());
    }
}
