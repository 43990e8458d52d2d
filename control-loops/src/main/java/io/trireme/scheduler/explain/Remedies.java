package io.trireme.scheduler.explain;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.Tolerations;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.scheduler.framework.HostPort;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Resources;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The concrete change that would overcome each plugin's rejection of one pod. */
final class Remedies {
    private static final String INSUFFICIENT = "Insufficient ";
    private static final List<String> BINARY_SUFFIXES = List.of("", "Ki", "Mi", "Gi", "Ti");

    private final PodInfo pod;
    private final TopologyRemedies topology;

    Remedies(PodInfo pod, TopologyRemedies topology) {
        this.pod = pod;
        this.topology = topology;
    }

    List<String> ofPod(Status rejection) {
        if (rejection.plugin().equals("SchedulingGates")) {
            return orEmpty(pod.spec().getSchedulingGates()).stream()
                    .map(gate -> "remove the scheduling gate " + gate.getName())
                    .toList();
        }
        if (rejection.plugin().equals("DynamicResources")) {
            return resourceClaims();
        }
        return rejection.plugin().startsWith("Volume") ? claims("check") : List.of();
    }

    List<String> onNode(Status rejection, NodeInfo node) {
        return switch (rejection.plugin()) {
            case "NodeUnschedulable" -> List.of("kubectl uncordon " + node.name());
            case "TaintToleration" -> taints(node);
            case "NodeAffinity" -> labels(node);
            case "NodePorts" -> ports(node);
            case "NodeResourcesFit" ->
                    rejection.reasons().stream().map(reason -> resource(reason, node)).toList();
            case "InterPodAffinity" -> topology.affinity(node);
            case "PodTopologySpread" -> topology.spread(node);
            case "VolumeBinding", "VolumeZone" ->
                    claims("the node must be able to reach a volume for");
            case "VolumeRestrictions" -> claims("no other pod may hold");
            case "DynamicResources" ->
                    Stream.concat(
                                    resourceClaims().stream(),
                                    Stream.of(
                                            "compare with the devices in: kubectl get resourceslices -o yaml"))
                            .toList();
            case "NodeVolumeLimits" ->
                    List.of("detach a volume from the node, or raise the limit in its CSINode");
            default -> List.of();
        };
    }

    private List<String> resourceClaims() {
        if (!PodResourceClaims.ungenerated(pod.pod()).isEmpty()) {
            return List.of("see the pod's FailedResourceClaimCreation Events");
        }
        return PodResourceClaims.all(pod.pod()).stream()
                .map(key ->
                        "kubectl describe resourceclaim %s -n %s"
                                .formatted(key.name(), key.namespace()))
                .toList();
    }

    /** The fraction of the pod's CPU and memory that the node lacks, for ranking nodes. */
    double shortfall(NodeInfo node) {
        return Stream.of(Amounts.CPU, Amounts.MEMORY)
                .mapToDouble(name ->
                        (double) Math.max(0, missing(name, node))
                                / Math.max(1, pod.requests().amount(name)))
                .sum();
    }

    private long missing(String resource, NodeInfo node) {
        return Amounts.saturatedSum(
                        pod.requests().amount(resource), node.requested().amount(resource))
                - node.allocatable().amount(resource);
    }

    private String resource(String reason, NodeInfo node) {
        if (!reason.startsWith(INSUFFICIENT)) {
            return "needs a pod slot: the node has %d of %d pods"
                    .formatted(node.podCount(), node.allowedPods());
        }
        String name = reason.substring(INSUFFICIENT.length());
        long request = pod.requests().amount(name);
        long allocatable = node.allocatable().amount(name);
        if (request > allocatable) {
            return "needs a node with more %s: requests %s, and %s is allocatable"
                    .formatted(name, quantity(name, request), quantity(name, allocatable));
        }
        long missing = missing(name, node);
        if (missing <= 0) {
            return "the free " + name + " is reserved for pods that are nominated to the node";
        }
        return "needs %s more %s: requests %s, and %s of %s are taken"
                .formatted(
                        quantity(name, missing),
                        name,
                        quantity(name, request),
                        quantity(name, node.requested().amount(name)),
                        quantity(name, allocatable));
    }

    private static String quantity(String resource, long amount) {
        if (resource.equals(Amounts.CPU)) {
            return amount % 1000 == 0 ? Long.toString(amount / 1000) : amount + "m";
        }
        boolean bytes =
                resource.equals(Amounts.MEMORY)
                        || resource.equals(Resources.EPHEMERAL_STORAGE)
                        || resource.startsWith("hugepages-");
        int power =
                bytes && amount != 0
                        ? Math.min(
                                Long.numberOfTrailingZeros(amount) / 10, BINARY_SUFFIXES.size() - 1)
                        : 0;
        return (amount >> (10 * power)) + BINARY_SUFFIXES.get(power);
    }

    private List<String> taints(NodeInfo node) {
        return node.taints().stream()
                .filter(taint ->
                        List.of(Tolerations.NO_SCHEDULE, Tolerations.NO_EXECUTE)
                                .contains(taint.getEffect()))
                .filter(taint -> !Tolerations.tolerate(pod.pod(), taint))
                .map(taint ->
                        "tolerate the taint "
                                + taint.getKey()
                                + (requireNonNullElse(taint.getValue(), "").isEmpty()
                                        ? ""
                                        : "=" + taint.getValue())
                                + ":"
                                + taint.getEffect())
                .toList();
    }

    /** The unmet node selector, and the unmet requirements of the closest affinity term. */
    private List<String> labels(NodeInfo node) {
        var remedies = new ArrayList<String>();
        new TreeMap<>(orEmpty(pod.spec().getNodeSelector()))
                .forEach((key, value) -> {
                    if (!value.equals(node.labels().get(key))) {
                        remedies.add(
                                label(
                                        new NodeSelectorRequirement(key, "In", List.of(value)),
                                        node));
                    }
                });
        NodeSelectors.affinity(pod.spec())
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                .flatMap(required ->
                        required.getNodeSelectorTerms().stream()
                                .map(term -> unmet(term, node))
                                .min(Comparator.comparingInt(List::size)))
                .ifPresent(remedies::addAll);
        return remedies;
    }

    private static List<String> unmet(NodeSelectorTerm term, NodeInfo node) {
        var expressions =
                orEmpty(term.getMatchExpressions()).stream()
                        .filter(one ->
                                !NodeSelectors.matches(
                                        new NodeSelectorTerm(List.of(one), List.of()), node.node()))
                        .map(one -> label(one, node));
        var fields =
                orEmpty(term.getMatchFields()).stream()
                        .filter(one ->
                                !NodeSelectors.matches(
                                        new NodeSelectorTerm(List.of(), List.of(one)), node.node()))
                        .map(one ->
                                "the pod's node affinity requires "
                                        + SelectorText.of(
                                                one.getKey(),
                                                one.getOperator(),
                                                orEmpty(one.getValues())));
        return Stream.concat(expressions, fields).toList();
    }

    private static String label(NodeSelectorRequirement requirement, NodeInfo node) {
        String value = node.labels().get(requirement.getKey());
        return "needs the node label "
                + SelectorText.of(
                        requirement.getKey(),
                        requirement.getOperator(),
                        orEmpty(requirement.getValues()))
                + (value == null ? "" : "; the node has " + requirement.getKey() + "=" + value);
    }

    private List<String> ports(NodeInfo node) {
        var remedies = new ArrayList<String>();
        for (HostPort port : pod.hostPorts()) {
            node.pods().stream()
                    .filter(other -> other.hostPorts().stream().anyMatch(port::conflictsWith))
                    .findFirst()
                    .ifPresent(other ->
                            remedies.add(
                                    "free the host port %d/%s, which pod %s uses"
                                            .formatted(port.port(), port.protocol(), other.key())));
        }
        return remedies;
    }

    private List<String> claims(String demand) {
        var names = new ArrayList<String>();
        for (Volume volume : orEmpty(pod.spec().getVolumes())) {
            if (volume.getPersistentVolumeClaim() != null) {
                names.add(volume.getPersistentVolumeClaim().getClaimName());
            } else if (volume.getEphemeral() != null) {
                names.add(pod.key().name() + "-" + volume.getName());
            }
        }
        return names.isEmpty()
                ? List.of()
                : List.of(
                        demand
                                + (names.size() == 1 ? " the claim " : " the claims ")
                                + String.join(", ", names));
    }
}
