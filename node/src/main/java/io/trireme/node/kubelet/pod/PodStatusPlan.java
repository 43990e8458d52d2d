package io.trireme.node.kubelet.pod;

import static io.trireme.api.quantity.Quantity.canonical;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.api.pod.PodStates;
import io.trireme.client.json.ObjectCodec;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The status that the kubelet reports for a pod.
 *
 * @param nodeAddresses the pod's {@code hostIPs}
 * @param runtimeName the scheme of container ids
 */
public record PodStatusPlan(List<String> nodeAddresses, String runtimeName) {
    private static final long MEBIBYTE = 1 << 20;

    /**
     * Computes the fields that the kubelet owns.
     *
     * @param previous the status computed last, or the API's after a restart
     * @param resizePending why a resize does not fit the node
     */
    public PodStatus plan(
            PodSituation situation,
            PodStatus previous,
            Optional<Problem> resizePending,
            Instant now) {
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        var status = new PodStatus();
        status.setObservedGeneration(situation.pod().getMetadata().getGeneration());
        status.setStartTime(requireNonNullElse(previous.getStartTime(), time));
        status.setPhase(phase(situation));
        situation
                .progress()
                .failure()
                .ifPresent(failure -> {
                    status.setReason(failure.reason());
                    status.setMessage(failure.message());
                });
        status.setHostIP(nodeAddresses.getFirst());
        status.setHostIPs(nodeAddresses.stream().map(HostIP::new).toList());
        List<String> addresses = addresses(situation, previous);
        status.setPodIP(addresses.isEmpty() ? null : addresses.getFirst());
        status.setPodIPs(addresses.stream().map(PodIP::new).toList());
        var containers = new ContainerStatuses(situation, previous, runtimeName);
        for (var container : situation.containers()) {
            List<ContainerStatus> list =
                    switch (container.role()) {
                        case INIT, SIDECAR -> status.getInitContainerStatuses();
                        case APP -> status.getContainerStatuses();
                        case EPHEMERAL -> status.getEphemeralContainerStatuses();
                    };
            list.add(containers.of(container));
        }
        status.setConditions(
                new PodConditions(situation, previous, status, time).all(resizePending));
        if (situation.pod().getSpec().getResources() != null) {
            boolean resizing =
                    status.getConditions().stream()
                            .anyMatch(condition ->
                                    condition.getType().equals(PodConditions.RESIZE_IN_PROGRESS));
            status.setAllocatedResources(situation.pod().getSpec().getResources().getRequests());
            status.setResources(
                    resizing ? previous.getResources() : situation.pod().getSpec().getResources());
        } else {
            status.setAllocatedResources(quantities(PodResources.requests(situation.pod())));
        }
        return status;
    }

    /** In the form that the API server stores, so that an unchanged status compares equal. */
    private static Map<String, Quantity> quantities(Amounts amounts) {
        var quantities = new TreeMap<String, Quantity>();
        for (String name : amounts.byName().keySet()) {
            long amount = amounts.amount(name);
            String text = amount % MEBIBYTE == 0 ? amount / MEBIBYTE + "Mi" : Long.toString(amount);
            quantities.put(
                    name, new Quantity(canonical(name.equals(Amounts.CPU) ? amount + "m" : text)));
        }
        return quantities;
    }

    /** The stored status with the kubelet's fields replaced. Fields of other writers stay. */
    public static PodStatus merge(PodStatus stored, PodStatus computed) {
        var merged = ObjectCodec.copy(stored);
        if (!isTerminal(stored.getPhase())) {
            merged.setPhase(computed.getPhase());
        }
        if (computed.getReason() != null || !Objects.equals(stored.getPhase(), merged.getPhase())) {
            merged.setReason(computed.getReason());
            merged.setMessage(computed.getMessage());
        }
        merged.setObservedGeneration(computed.getObservedGeneration());
        merged.setStartTime(requireNonNullElse(stored.getStartTime(), computed.getStartTime()));
        merged.setResources(computed.getResources());
        merged.setAllocatedResources(computed.getAllocatedResources());
        merged.setHostIP(computed.getHostIP());
        merged.setHostIPs(computed.getHostIPs());
        merged.setPodIP(computed.getPodIP());
        merged.setPodIPs(computed.getPodIPs());
        merged.setInitContainerStatuses(computed.getInitContainerStatuses());
        merged.setContainerStatuses(computed.getContainerStatuses());
        merged.setEphemeralContainerStatuses(computed.getEphemeralContainerStatuses());
        merged.getConditions()
                .removeIf(condition ->
                        PodConditions.OWNED.contains(condition.getType())
                                || computed.getConditions().stream()
                                        .anyMatch(
                                                own -> own.getType().equals(condition.getType())));
        merged.getConditions().addAll(computed.getConditions());
        return merged;
    }

    private static boolean isTerminal(String phase) {
        return "Succeeded".equals(phase) || "Failed".equals(phase);
    }

    /**
     * A terminal phase is reported only when nothing runs any more, because the scheduler then
     * gives the pod's resources to others.
     */
    private static String phase(PodSituation situation) {
        var apps = situation.withRole(PodContainer.Role.APP).map(situation::runs).toList();
        if (PodStates.finished(situation.pod())) {
            return PodStates.phase(situation.pod());
        }
        if (!situation.terminated()) {
            return apps.stream().noneMatch(List::isEmpty) ? "Running" : "Pending";
        }
        boolean succeeded =
                apps.stream()
                        .allMatch(runs ->
                                !runs.isEmpty() && runs.getFirst().status().getExitCode() == 0);
        return succeeded && situation.progress().failure().isEmpty() ? "Succeeded" : "Failed";
    }

    /** A pod that has ended keeps its last address, as in Kubernetes. */
    private List<String> addresses(PodSituation situation, PodStatus previous) {
        if (situation.hostNetwork()) {
            return nodeAddresses;
        }
        return situation
                .findSandbox()
                .map(SandboxInstance::podIps)
                .orElseGet(() ->
                        situation.terminating()
                                ? previous.getPodIPs().stream().map(PodIP::getIp).toList()
                                : List.of());
    }
}
