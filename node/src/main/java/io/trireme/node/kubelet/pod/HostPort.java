package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;

/**
 * A port of the node that a pod takes.
 *
 * @param address empty for all addresses
 */
public record HostPort(String protocol, String address, int port, int containerPort) {
    public static List<HostPort> of(Pod pod) {
        return PodContainer.of(pod).stream()
                .filter(PodContainer::isLongRunning)
                .flatMap(container -> container.spec().getPorts().stream())
                .filter(port -> requireNonNullElse(port.getHostPort(), 0) > 0)
                .map(port ->
                        new HostPort(
                                requireNonNullElse(port.getProtocol(), "TCP"),
                                requireNonNullElse(port.getHostIP(), ""),
                                port.getHostPort(),
                                port.getContainerPort()))
                .toList();
    }

    boolean conflictsWith(HostPort other) {
        return port == other.port
                && protocol.equals(other.protocol)
                && (isWildcard() || other.isWildcard() || address.equals(other.address));
    }

    private boolean isWildcard() {
        return address.isEmpty() || address.equals("0.0.0.0");
    }
}
