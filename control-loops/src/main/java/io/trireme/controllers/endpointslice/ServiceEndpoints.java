package io.trireme.controllers.endpointslice;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.service.ServicePods;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.workload.MovingPods;
import io.trireme.controllers.workload.NodeStates;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The endpoints behind a Service, grouped by their ports: named ports differ from pod to pod. */
final class ServiceEndpoints {
    private ServiceEndpoints() {}

    /**
     * The endpoints of these pods in one address family, by ports.
     *
     * @param pods for which {@link #isEndpoint} holds
     */
    static Map<List<EndpointPort>, List<Endpoint>> of(
            Service service, String family, List<Pod> pods, NodeView nodes) {
        Map<List<EndpointPort>, List<Endpoint>> byPorts = new LinkedHashMap<>();
        for (Pod pod : pods) {
            ServicePods.address(pod, family)
                    .ifPresent(address ->
                            byPorts.computeIfAbsent(ports(service, pod), _ -> new ArrayList<>())
                                    .add(endpoint(service, pod, address, nodes)));
        }
        return byPorts;
    }

    /** Whether a selected pod is an endpoint: it runs, though it may be about to end. */
    static boolean isEndpoint(Pod pod) {
        return !PodStates.finished(pod) && !ServicePods.addresses(pod).isEmpty();
    }

    /** Whether the node of a pod is known, without which nobody can say where its traffic goes. */
    static boolean isPlaced(Pod pod, NodeView nodes) {
        return nodes.find(PodStates.node(pod)).isPresent();
    }

    private static Endpoint endpoint(Service service, Pod pod, String address, NodeView nodes) {
        boolean serving = PodStates.ready(pod);
        boolean terminating = MovingPods.isLeaving(pod);
        String node = PodStates.node(pod);
        return new EndpointBuilder()
                .withAddresses(address)
                .withNewConditions()
                .withReady(Services.publishesNotReady(service) || (serving && !terminating))
                .withServing(serving)
                .withTerminating(terminating)
                .endConditions()
                .withHostname(ServicePods.hostname(service, pod).orElse(null))
                .withTargetRef(ServicePods.reference(pod))
                .withNodeName(node.isEmpty() ? null : node)
                .withZone(nodes.find(node).flatMap(NodeStates::zone).orElse(null))
                .build();
    }

    /** The Service's ports as this pod has them; a named port that it lacks is left out. */
    private static List<EndpointPort> ports(Service service, Pod pod) {
        return ServicePods.ports(service).stream()
                .flatMap(port ->
                        ServicePods.targetPort(port, pod)
                                .map(number -> port(port, number))
                                .stream())
                .toList();
    }

    private static EndpointPort port(ServicePort port, int number) {
        return new EndpointPortBuilder()
                .withName(port.getName() == null ? "" : port.getName())
                .withProtocol(ServicePods.protocol(port))
                .withPort(number)
                .withAppProtocol(port.getAppProtocol())
                .build();
    }
}
