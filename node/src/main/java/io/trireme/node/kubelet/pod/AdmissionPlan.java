package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.PodResources;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.json.ObjectCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The node's check of a pod. The scheduler has usually made the same one, but a pod can name its
 * node itself, and two schedulers can race.
 *
 * @param others the pods that hold resources on the node, without the one in question
 */
public record AdmissionPlan(Node node, Amounts allocatable, List<Pod> others) {
    private static final List<String> QOS_CLASSES =
            List.of("BestEffort", "Burstable", "Guaranteed");

    /** The reason to reject a new pod, in Kubernetes' words. */
    public Optional<Problem> findRejection(Pod pod) {
        return findWrongOs(pod)
                .or(() -> findShortage(pod))
                .or(() -> findFailedPredicate(pod))
                .map(why -> new Problem(why.reason(), "Pod was rejected: " + why.message()));
    }

    /**
     * The pods to terminate so that a critical pod fits; empty if that would not help. BestEffort
     * pods go first, then Burstable ones, and no pod goes without need.
     */
    public List<Pod> victimsFor(Pod pod) {
        var victims =
                new ArrayList<>(
                        others.stream().filter(other -> !PodPriority.isCritical(other)).toList());
        if (!PodPriority.mayPreempt(pod)
                || findFailedPredicate(pod).isPresent()
                || without(victims).findRejection(pod).isPresent()) {
            return List.of();
        }
        victims.sort(
                Comparator.comparingInt((Pod other) ->
                                QOS_CLASSES.indexOf(
                                        requireNonNullElse(
                                                other.getStatus().getQosClass(), "Burstable")))
                        .thenComparingInt(PodPriority::of)
                        .reversed());
        for (Pod spared : List.copyOf(victims)) {
            victims.remove(spared);
            if (without(victims).findShortage(pod).isPresent()) {
                victims.add(spared);
            }
        }
        return victims;
    }

    private AdmissionPlan without(List<Pod> victims) {
        return new AdmissionPlan(
                node,
                allocatable,
                others.stream().filter(other -> !victims.contains(other)).toList());
    }

    /** The reason why a resized pod does not fit. */
    public Optional<Problem> findResizeObstacle(Pod pod) {
        return new AdmissionPlan(node, allocatable, List.of())
                .findShortage(pod)
                .map(why -> new Problem("Infeasible", why.message()))
                .or(() -> findShortage(pod).map(why -> new Problem("Deferred", why.message())));
    }

    /** The pod with the resources that a status says its containers were given. */
    public static Pod asAllocated(Pod pod, PodStatus status) {
        if (!isResized(pod, status)) {
            return pod;
        }
        Pod allocated = ObjectCodec.copy(pod);
        for (var container : PodContainer.of(allocated)) {
            findGiven(status, container).ifPresent(container.spec()::setResources);
        }
        if (isResizedAtPodLevel(pod, status)) {
            allocated.getSpec().setResources(status.getResources());
        }
        return allocated;
    }

    /** Whether the spec asks for other resources than the containers have. */
    public static boolean isResized(Pod pod, PodStatus status) {
        return isResizedAtPodLevel(pod, status)
                || PodContainer.of(pod).stream()
                        .anyMatch(container ->
                                findGiven(status, container)
                                        .filter(given ->
                                                !given.equals(
                                                        ResourceLimits.requirements(
                                                                container.spec())))
                                        .isPresent());
    }

    private static boolean isResizedAtPodLevel(Pod pod, PodStatus status) {
        return pod.getSpec().getResources() != null
                && status.getResources() != null
                && !status.getResources().equals(pod.getSpec().getResources());
    }

    private static Optional<ResourceRequirements> findGiven(
            PodStatus status, PodContainer container) {
        return ContainerStatuses.find(status, container.name())
                .filter(given ->
                        container.isLongRunning()
                                || given.getState() == null
                                || given.getState().getTerminated() == null)
                .map(ContainerStatus::getResources);
    }

    private static Optional<Problem> findWrongOs(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getOs())
                .filter(os -> !os.getName().equals("linux"))
                .map(_ ->
                        new Problem(
                                "PodOSNotSupported",
                                "Failed to admit pod as the OS field doesn't match node OS"));
    }

    private Optional<Problem> findShortage(Pod pod) {
        Amounts used =
                others.stream().map(AdmissionPlan::demand).reduce(Amounts.NONE, Amounts::plus);
        for (var request : demand(pod).byName().entrySet()) {
            String name = request.getKey();
            // Kubernetes leaves an extended resource that the node does not list to others.
            boolean foreign = name.contains("/") && !allocatable.byName().containsKey(name);
            if (!foreign
                    && !ExtendedResources.isFromClaim(pod, name)
                    && request.getValue() > 0
                    && request.getValue() > allocatable.amount(name) - used.amount(name)) {
                return Optional.of(
                        new Problem(
                                "OutOf" + name,
                                "Node didn't have enough resource: %s, requested: %d, used: %d, capacity: %d"
                                        .formatted(
                                                name,
                                                request.getValue(),
                                                used.amount(name),
                                                allocatable.amount(name))));
            }
        }
        return Optional.empty();
    }

    private static Amounts demand(Pod pod) {
        return PodResources.requests(pod)
                .with(new Amounts(new TreeMap<>(Map.of(Amounts.PODS, 1L))));
    }

    private Optional<Problem> findFailedPredicate(Pod pod) {
        if (!NodeSelectors.matches(pod.getSpec(), node)) {
            return failed("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
        }
        List<HostPort> wanted = HostPort.of(pod);
        if (!wanted.isEmpty()
                && others.stream()
                        .flatMap(other -> HostPort.of(other).stream())
                        .anyMatch(taken -> wanted.stream().anyMatch(taken::conflictsWith))) {
            return failed(
                    "NodePorts", "node(s) didn't have free ports for the requested pod ports");
        }
        if (!Tolerations.tolerateAll(pod, node, Tolerations.NO_EXECUTE)) {
            return failed("TaintToleration", "node(s) had taints that the pod didn't tolerate");
        }
        return Optional.empty();
    }

    private static Optional<Problem> failed(String predicate, String why) {
        return Optional.of(new Problem(predicate, "Predicate " + predicate + " failed: " + why));
    }
}
