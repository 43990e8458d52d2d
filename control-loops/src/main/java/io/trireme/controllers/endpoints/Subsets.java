package io.trireme.controllers.endpoints;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.EndpointSubsetBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.service.ServicePods;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.workload.MovingPods;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The addresses behind a Service, in subsets: each has the addresses that offer all of its ports.
 * Named ports differ from pod to pod, hence there can be several.
 */
final class Subsets {
    private Subsets() {}

    /** A pod that the Service sends to, and its address. */
    private record Backend(Pod pod, String address) {
        String uid() {
            return pod.getMetadata().getUid();
        }
    }

    /** Ports that the same backends offer. */
    private record Offer(List<Backend> backends, List<EndpointPort> ports) {}

    /** The subsets of the pods that the Service selects. */
    static List<EndpointSubset> of(Service service, List<Pod> pods) {
        List<Backend> backends = backends(service, pods);
        List<ServicePort> ports = ServicePods.ports(service);
        if (ports.isEmpty()) {
            // A headless Service needs no ports; its name then stands for addresses alone.
            return Services.headless(service) && !backends.isEmpty()
                    ? List.of(subset(service, backends, List.of()))
                    : List.of();
        }
        Map<EndpointPort, List<Backend>> byPort = new LinkedHashMap<>();
        for (ServicePort port : ports) {
            for (Backend backend : backends) {
                ServicePods.targetPort(port, backend.pod())
                        .map(number -> port(port, number))
                        .ifPresent(one ->
                                byPort.computeIfAbsent(one, _ -> new ArrayList<>()).add(backend));
            }
        }
        Map<List<String>, Offer> offers = new LinkedHashMap<>();
        byPort.forEach((port, offering) ->
                offers.computeIfAbsent(
                                offering.stream().map(Backend::uid).toList(),
                                _ -> new Offer(offering, new ArrayList<>()))
                        .ports()
                        .add(port));
        return offers.values().stream()
                .map(offer -> subset(service, offer.backends(), offer.ports()))
                .toList();
    }

    /** Equal for subsets that say the same, however their absent values are written. */
    static List<Object> facts(List<EndpointSubset> subsets) {
        return orEmpty(subsets).stream()
                .<Object>map(subset ->
                        List.of(
                                addresses(subset.getAddresses()),
                                addresses(subset.getNotReadyAddresses()),
                                ports(subset.getPorts())))
                .toList();
    }

    static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }

    private static List<Backend> backends(Service service, List<Pod> pods) {
        boolean withTerminating = Services.publishesNotReady(service);
        String family = Services.families(service).getFirst();
        return pods.stream()
                .filter(pod -> !PodStates.finished(pod))
                .filter(pod -> withTerminating || !MovingPods.isLeaving(pod))
                .flatMap(pod ->
                        ServicePods.address(pod, family)
                                .map(address -> new Backend(pod, address))
                                .stream())
                .sorted(Comparator.comparing(Backend::address).thenComparing(Backend::uid))
                .toList();
    }

    private static EndpointSubset subset(
            Service service, List<Backend> backends, List<EndpointPort> ports) {
        boolean all = Services.publishesNotReady(service);
        List<EndpointAddress> ready = new ArrayList<>();
        List<EndpointAddress> notReady = new ArrayList<>();
        for (Backend backend : backends) {
            (all || PodStates.ready(backend.pod()) ? ready : notReady)
                    .add(address(service, backend));
        }
        return new EndpointSubsetBuilder()
                .withAddresses(ready)
                .withNotReadyAddresses(notReady)
                .withPorts(ports)
                .build();
    }

    private static EndpointAddress address(Service service, Backend backend) {
        String node = PodStates.node(backend.pod());
        return new EndpointAddressBuilder()
                .withIp(backend.address())
                .withHostname(ServicePods.hostname(service, backend.pod()).orElse(null))
                .withNodeName(node.isEmpty() ? null : node)
                .withTargetRef(ServicePods.reference(backend.pod()))
                .build();
    }

    private static EndpointPort port(ServicePort port, int number) {
        String name = port.getName();
        return new EndpointPortBuilder()
                .withName(name == null || name.isEmpty() ? null : name)
                .withPort(number)
                .withProtocol(ServicePods.protocol(port))
                .withAppProtocol(port.getAppProtocol())
                .build();
    }

    private static List<Object> addresses(List<EndpointAddress> addresses) {
        return orEmpty(addresses).stream()
                .<Object>map(one ->
                        Arrays.asList(
                                one.getIp(),
                                one.getHostname(),
                                one.getNodeName(),
                                one.getTargetRef() == null ? null : one.getTargetRef().getUid()))
                .toList();
    }

    private static List<Object> ports(List<EndpointPort> ports) {
        return orEmpty(ports).stream()
                .<Object>map(one ->
                        Arrays.asList(
                                one.getName(),
                                one.getPort(),
                                one.getProtocol(),
                                one.getAppProtocol()))
                .toList();
    }
}
