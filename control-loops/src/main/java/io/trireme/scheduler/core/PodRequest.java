package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.client.ObjectKey;
import io.trireme.scheduler.volume.PodVolumes;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A pod as the scheduler sees it.
 *
 * @param requests its effective requests, see {@link PodResources#requests(Pod)}
 * @param scoredRequests the same with 100m cpu and 200 MiB memory for containers that ask for none,
 *     so that scoring also spreads pods without requests, as Kubernetes does
 * @param hostPorts {@code protocol/hostIP/port}
 * @param volumes what its claims ask of its node; known only while it is being decided on
 */
public record PodRequest(
        ObjectKey key,
        String uid,
        int priority,
        Amounts requests,
        Amounts scoredRequests,
        SortedSet<String> hostPorts,
        PodVolumes volumes,
        Pod pod) {
    private static final Amounts SCORED_DEFAULTS =
            new Amounts(new TreeMap<>(Map.of(Amounts.CPU, 100L, Amounts.MEMORY, 200L << 20)));

    /** A pod whose claims do not matter, since it has its node. */
    public static PodRequest of(Pod pod) {
        return of(pod, PodVolumes.NONE);
    }

    public static PodRequest of(Pod pod, PodVolumes volumes) {
        var priority = pod.getSpec().getPriority();
        return new PodRequest(
                ObjectKey.of(pod),
                pod.getMetadata().getUid(),
                priority == null ? 0 : priority,
                PodResources.requests(pod),
                PodResources.requests(pod, SCORED_DEFAULTS),
                hostPorts(pod),
                volumes,
                pod);
    }

    private static SortedSet<String> hostPorts(Pod pod) {
        var ports = new TreeSet<String>();
        for (Container container : orEmpty(pod.getSpec().getContainers())) {
            for (var port : orEmpty(container.getPorts())) {
                if (port.getHostPort() != null && port.getHostPort() > 0) {
                    String address = port.getHostIP() == null ? "" : port.getHostIP();
                    String protocol = port.getProtocol() == null ? "TCP" : port.getProtocol();
                    ports.add(
                            protocol
                                    + "/"
                                    + (address.isEmpty() ? "0.0.0.0" : address)
                                    + "/"
                                    + port.getHostPort());
                }
            }
        }
        return ports;
    }

    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}
