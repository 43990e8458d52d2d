package io.trireme.scheduler.framework;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A pod with the values that scheduling derives from it. Immutable.
 *
 * @param nodeName the node that it is bound to or assumed on; empty for a pending pod
 * @param requests the effective requests, including a resize in progress
 * @param nonZeroRequests the same with 100m CPU and 200 MiB of memory for containers that request
 *     none, so that scoring also spreads pods without requests
 */
public record PodInfo(
        Pod pod,
        ObjectKey key,
        String nodeName,
        int priority,
        Resources requests,
        Resources nonZeroRequests,
        List<HostPort> hostPorts,
        List<AffinityTerm> affinityTerms) {
    private static final Amounts NON_ZERO_DEFAULTS =
            new Amounts(new TreeMap<>(Map.of(Amounts.CPU, 100L, Amounts.MEMORY, 200L << 20)));

    public static PodInfo of(Pod pod) {
        Pod sized = ResizedPods.withEffectiveRequests(pod);
        Resources requests = Resources.of(PodResources.requests(sized));
        Resources nonZero = Resources.of(PodResources.requests(sized, NON_ZERO_DEFAULTS));
        return new PodInfo(
                pod,
                ObjectKey.of(pod),
                PodStates.node(pod),
                requireNonNullElse(pod.getSpec().getPriority(), 0),
                requests,
                nonZero.equals(requests) ? requests : nonZero,
                HostPort.of(pod.getSpec()),
                AffinityTerm.of(pod));
    }

    /** This pod, assumed on a node. */
    public PodInfo on(String node) {
        return new PodInfo(
                pod, key, node, priority, requests, nonZeroRequests, hostPorts, affinityTerms);
    }

    public String uid() {
        return requireNonNullElse(pod.getMetadata().getUid(), "");
    }

    public String namespace() {
        return key.namespace();
    }

    public PodSpec spec() {
        return pod.getSpec();
    }

    public Map<String, String> labels() {
        return Fields.labels(pod);
    }

    public boolean terminating() {
        return PodStates.terminating(pod);
    }

    public String schedulerName() {
        return schedulerName(pod);
    }

    public static String schedulerName(Pod pod) {
        String name = pod.getSpec().getSchedulerName();
        return name == null || name.isEmpty() ? Profile.DEFAULT_NAME : name;
    }

    /** The nomination in the pod's status, or the empty string. The {@link Nominator} is newer. */
    public String nominatedNodeName() {
        return pod.getStatus() == null
                ? ""
                : requireNonNullElse(pod.getStatus().getNominatedNodeName(), "");
    }
}
