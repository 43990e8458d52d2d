package io.trireme.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;

/**
 * A running container that a probe or hook addresses.
 *
 * @param podAddress empty if the pod has none
 */
public record CheckTarget(Container spec, String containerId, String podAddress) {
    /**
     * @throws IllegalArgumentException if the container has no port of that name
     */
    int port(IntOrString port) {
        if (port.getIntVal() != null) {
            return port.getIntVal();
        }
        return spec.getPorts().stream()
                .filter(named -> port.getStrVal().equals(named.getName()))
                .map(ContainerPort::getContainerPort)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("port " + port.getStrVal() + " not found"));
    }

    /**
     * @throws IllegalArgumentException if there is no address, which would mean the node itself
     */
    String host(String override) {
        String host = override == null || override.isEmpty() ? podAddress : override;
        if (host.isEmpty()) {
            throw new IllegalArgumentException("the pod has no IP address");
        }
        return host;
    }
}
