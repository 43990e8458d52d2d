package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.trireme.controllers.workload.Counts;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** How a pod stands behind a Service. */
public final class ServicePods {
    private static final String TCP = "TCP";

    private ServicePods() {}

    /** All addresses of a pod, the usual one first. */
    public static List<String> addresses(Pod pod) {
        if (pod.getStatus() == null) {
            return List.of();
        }
        List<PodIP> all = pod.getStatus().getPodIPs();
        if (all != null && !all.isEmpty()) {
            return all.stream().map(PodIP::getIp).toList();
        }
        String only = pod.getStatus().getPodIP();
        return only == null || only.isEmpty() ? List.of() : List.of(only);
    }

    /**
     * The pod's address of a family.
     *
     * @param family {@link Services#IPV4} or {@link Services#IPV6}
     */
    public static Optional<String> address(Pod pod, String family) {
        boolean six = family.equals(Services.IPV6);
        return addresses(pod).stream().filter(one -> one.indexOf(':') >= 0 == six).findFirst();
    }

    public static ObjectReference reference(Pod pod) {
        return new ObjectReferenceBuilder()
                .withKind("Pod")
                .withNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName())
                .withUid(pod.getMetadata().getUid())
                .build();
    }

    /** The pod's own name below the Service's, if it asks for one. */
    public static Optional<String> hostname(Service service, Pod pod) {
        String hostname = pod.getSpec().getHostname();
        boolean named =
                hostname != null
                        && !hostname.isEmpty()
                        && service.getMetadata().getName().equals(pod.getSpec().getSubdomain());
        return named ? Optional.of(hostname) : Optional.empty();
    }

    public static List<ServicePort> ports(Service service) {
        return service.getSpec().getPorts() == null ? List.of() : service.getSpec().getPorts();
    }

    public static String protocol(ServicePort port) {
        return port.getProtocol() == null ? TCP : port.getProtocol();
    }

    /** The port's number at this pod; empty when it has no port of the name that is asked for. */
    public static Optional<Integer> targetPort(ServicePort port, Pod pod) {
        String name = port.getTargetPort() == null ? null : port.getTargetPort().getStrVal();
        if (name == null || name.isEmpty()) {
            int number =
                    port.getTargetPort() == null
                            ? 0
                            : Counts.orZero(port.getTargetPort().getIntVal());
            return Optional.of(number == 0 ? port.getPort() : number);
        }
        return containers(pod)
                .flatMap(container ->
                        container.getPorts() == null
                                ? Stream.<ContainerPort>empty()
                                : container.getPorts().stream())
                .filter(one -> name.equals(one.getName()))
                .filter(one ->
                        protocol(port).equals(one.getProtocol() == null ? TCP : one.getProtocol()))
                .map(ContainerPort::getContainerPort)
                .findFirst();
    }

    /** Containers, then sidecars. */
    private static Stream<Container> containers(Pod pod) {
        Stream<Container> sidecars =
                pod.getSpec().getInitContainers() == null
                        ? Stream.empty()
                        : pod.getSpec().getInitContainers().stream()
                                .filter(one -> "Always".equals(one.getRestartPolicy()));
        return Stream.concat(pod.getSpec().getContainers().stream(), sidecars);
    }
}
