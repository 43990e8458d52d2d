package io.trireme.scheduler.framework;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.ArrayList;
import java.util.List;

/** A port that a pod takes on its node. */
public record HostPort(String protocol, String address, int port) {
    private static final String ANY_ADDRESS = "0.0.0.0";

    /** The host ports of the containers and sidecars. */
    public static List<HostPort> of(PodSpec spec) {
        var ports = new ArrayList<HostPort>();
        for (Container container : orEmpty(spec.getInitContainers())) {
            if ("Always".equals(container.getRestartPolicy())) {
                collect(container, ports);
            }
        }
        orEmpty(spec.getContainers()).forEach(container -> collect(container, ports));
        return List.copyOf(ports);
    }

    private static void collect(Container container, List<HostPort> ports) {
        for (ContainerPort port : orEmpty(container.getPorts())) {
            if (port.getHostPort() != null && port.getHostPort() > 0) {
                ports.add(
                        new HostPort(
                                orDefault(port.getProtocol(), "TCP"),
                                orDefault(port.getHostIP(), ANY_ADDRESS),
                                port.getHostPort()));
            }
        }
    }

    private static String orDefault(String text, String fallback) {
        return text == null || text.isEmpty() ? fallback : text;
    }

    public boolean conflictsWith(HostPort other) {
        return port == other.port
                && protocol.equals(other.protocol)
                && (address.equals(other.address)
                        || address.equals(ANY_ADDRESS)
                        || other.address.equals(ANY_ADDRESS));
    }
}
